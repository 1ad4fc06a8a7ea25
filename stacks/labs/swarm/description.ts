import * as z from "zod";
import { engineSourceProblem } from "../../../components/host/index.ts";
import { expected } from "../../../components/internal/index.ts";
import { poolsProblem } from "../../../components/swarm/index.ts";
import {
  engineArchive,
  MAX_HOSTS,
  mtu,
  nodeSlowness,
  port,
  subnetSchema,
} from "../../values/fields.ts";
import { BRIDGE_LAB_NEEDS, describeLab } from "../describe.ts";

const count = (range: ReturnType<typeof expected>) =>
  z.int(expected("a whole number")).min(1, range).max(MAX_HOSTS, range);

const settings = z.strictObject({
  subnet: subnetSchema(8, 24).optional().describe("LAN of the practice nodes"),
  nodes: count(expected("1 to 7 nodes")).default(2).describe("Number of practice nodes"),
  managers: count(expected("1 to 7 managers")).default(1).describe("How many hosts are managers"),
  debian: z
    .literal([12, 13], expected("12 or 13"))
    .default(13)
    .describe("Debian release of the practice nodes: Debian 13 has Docker 26.1, and 12 has 20.10"),
  slowness: nodeSlowness,
  network: subnetSchema(8, 28)
    .optional()
    .describe(
      "Subnet of the overlay network; by default 10.10.0.0/24, or a derived subnet if the environment derives its names",
    ),
  mtu,
  engine: engineArchive.optional(),
  pool: subnetSchema(8, 24)
    .default("10.20.0.0/16")
    .describe("Address pool for networks that set no subnet"),
  containers: z
    .boolean(expected("true or false"))
    .default(true)
    .describe("Whether the hosts run the tutorial's containers `test12`, `test13` and `outsider`"),
  services: z
    .boolean()
    .optional()
    .describe(
      "Whether the swarm runs a hit counter as services; by default it does, unless the " +
        "environment has the lab `app`, or `counter.redisHost` puts the lab `counter` on the " +
        "swarm's network",
    ),
  environment: z
    .record(z.string(), z.string(expected("a string in quotes")))
    .default({})
    .describe("Environment variables for the hit counter's front end"),
  port: port.describe("Port of the hit counter's front end on each host; by default 5000"),
});

/** The prefix length of the subnets that the swarm allocates from its address pool. */
export const POOL_PREFIX = 24;

/**
 * The lab `swarm`: the counterpart of the lab `overlay` for current Docker versions, using Swarm
 * mode instead of etcd.
 */
export const swarm = describeLab({
  row: 11,
  settings,
  /**
   * Fills in the defaults of the swarm's settings. `subnet` is the LAN between the practice nodes,
   * whereas `network` is the overlay's subnet. `port` is the hit counter's published port on each
   * host.
   */
  resolve: (own, share) => ({
    ...own,
    subnet: own.subnet ?? share.subnet,
    // Only the user's hosts are shared, and their LAN leaves the lab's default subnet free.
    derivedNetwork: share.subnet,
    port: own.port ?? 5000,
    // The swarm runs its built-in hit counter by default, unless the lab `counter` or `app`
    // replaces that counter: see stacks/settings/hitCounters.ts.
    services: own.services ?? true,
    isServicesExplicit: own.services !== undefined,
  }),
  uses: ({ network, pool }) => ({ network: network === undefined ? [] : [network], pool: [pool] }),
  problems: ({ managers, pool, engine: archive }, hosts) => {
    const problems: string[] = [];
    const engineProblem = engineSourceProblem({ archive });
    if (engineProblem) problems.push(`engine: ${engineProblem}`);
    if (managers > hosts)
      problems.push(`managers: expected at most ${hosts} (the number of hosts), got ${managers}`);
    const poolProblem = poolsProblem([pool], POOL_PREFIX);
    if (poolProblem !== undefined) problems.push(`pool: ${poolProblem}`);
    return problems;
  },
  hosts: () => "all",
  hostEngine: ({ engine: archive }) => ({ archive }),
  needs: {
    without: {
      ip_vs:
        "services have no virtual address and there is no routing mesh, so names resolve to the tasks' addresses (DNS round robin), and each host publishes its own tasks",
      esp4: "an encrypted network would carry no packets, so the lab has none",
    },
    ...BRIDGE_LAB_NEEDS,
    images: ["tiny", "redis", "web"],
    modules: [...BRIDGE_LAB_NEEDS.modules, "vxlan"],
    spoiledBy: ["userns-remap"],
  },
  presets: { swarm: {} },
});
