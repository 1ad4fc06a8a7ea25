import * as z from "zod";
import { defaultSubnet, subBlock } from "../../../components/internal/index.ts";
import { network, networkProblems, subnetSchema, withNetwork } from "../../values/fields.ts";
import { BRIDGE_LAB_NEEDS, describeSingleHostLab } from "../describe.ts";

/**
 * The host-side interface of the veth pair to the outside host, a network namespace that simulates
 * an external machine. The environment `practice` uses this exact interface name; other
 * environments derive a name from it.
 */
export const OUTSIDE_INTERFACE = "veth-outside";

/**
 * Selects which of the environment's sixteen /24 blocks supplies the default subnet between the
 * lab's host and the simulated external machine. The labs' default subnets use the blocks with
 * lower indexes.
 */
const OUTSIDE_SHARE = 15;

export const bridge = describeSingleHostLab({
  row: 4,
  settings: z.strictObject({
    ...network,
    outside: subnetSchema(8, 30).optional().describe("Subnet of the veth pair to the outside host"),
  }),
  resolve: (own, { identity, subnet }) => ({
    ...withNetwork(own, subnet),
    outside: own.outside ?? subBlock(defaultSubnet(identity, OUTSIDE_SHARE), 30, 0),
  }),
  reserves: ({ subnet, outside }) => ({ subnets: { subnet, outside } }),
  problems: networkProblems,
  objects: {
    container: ["test5", "test6", "peer5", "peer6", "outside"],
    network: ["bridge-net"],
    interface: [OUTSIDE_INTERFACE],
  },
  needs: {
    ...BRIDGE_LAB_NEEDS,
    images: ["box"],
    spoiledBy: ["bridge", "icc", "bip", "iptables", "ip-masq", "userns-remap"],
  },
  presets: { practice: {}, basics: {} },
});
