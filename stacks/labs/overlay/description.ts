import * as z from "zod";
import { engineSourceProblem } from "../../../components/host/index.ts";
import { expected, text } from "../../../components/internal/index.ts";
import { TUTORIAL_SUBNET } from "../../checks/overlayNames.ts";
import { engineArchive, MAX_HOSTS, mtu, nodeSlowness, subnetSchema } from "../../values/fields.ts";
import { BRIDGE_LAB_NEEDS, describeLab } from "../describe.ts";
import { CLUSTER_SETTINGS } from "../etcd/description.ts";

const settings = z.strictObject({
  subnet: subnetSchema(8, 24).optional().describe("LAN of the practice nodes"),
  nodes: z
    .int(expected("a whole number"))
    .min(1, expected("1 to 7 nodes"))
    .max(MAX_HOSTS, expected("1 to 7 nodes"))
    .default(2)
    .describe("Number of practice nodes"),
  practiceNodes: z
    .enum(["container", "vm"], expected("container or vm"))
    .default("container")
    .describe("Kind of practice node"),
  slowness: nodeSlowness,
  network: subnetSchema(8, 28).default(TUTORIAL_SUBNET).describe("Subnet of the overlay network"),
  mtu,
  engine: engineArchive.optional(),
  listen: z
    .array(text("a socket"))
    .default([])
    .describe(
      "Extra sockets for the engines to listen on, such as the tutorial's " +
        "`tcp://0.0.0.0:2375`, which gives root access to anyone who can connect",
    ),
  ...CLUSTER_SETTINGS,
});

export const overlay = describeLab({
  row: 9,
  settings,
  /**
   * Fills in the default for the setting `subnet`, which is the LAN between the practice nodes. The
   * overlay network's subnet is the separate setting `network`.
   */
  resolve: (own, share) => ({ ...own, subnet: own.subnet ?? share.subnet }),
  uses: ({ network }) => ({ network: [network] }),
  problems: ({ engine: archive }) => {
    const engineProblem = engineSourceProblem({ clusterStore: true, archive });
    return engineProblem ? [`engine: ${engineProblem}`] : [];
  },
  hosts: () => "all",
  hostEngine: ({ engine: archive }) => ({ clusterStore: true, archive }),
  needs: {
    ...BRIDGE_LAB_NEEDS,
    images: ["tiny"],
    modules: [...BRIDGE_LAB_NEEDS.modules, "vxlan"],
    spoiledBy: ["userns-remap"],
  },
  presets: { practice: { subnet: "192.168.174.0/24" } },
});
