import { hostAddress } from "../../components/lib/cidr.ts";
import type { HostObjects } from "../labs/describe.ts";
import type { LabName, LabSettings } from "../labs/index.ts";

/** The practice nodes' settings, taken from the lab that owns them. */
export interface PracticeNodes {
  readonly lab: "overlay" | "swarm";
  /** Subnet of their LAN. */
  readonly subnet: string;
  readonly count: number;
  readonly kind: "container" | "vm";
  /** The image for container nodes. */
  readonly image: "node" | "node13";
  /** Factor for the time limits of container nodes. */
  readonly slowness: number;
}

/** The names of practice nodes, which are the tutorial's. */
export const nodeNames = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => `docker-node${i + 1}`);

/** Host number of the first practice node, as in the tutorial's 192.168.174.141. */
const FIRST_PLACE = 141;

/** The addresses of practice nodes, by their names. */
export const nodeAddresses = ({
  subnet,
  count,
}: Pick<PracticeNodes, "subnet" | "count">): Record<string, string> =>
  Object.fromEntries(
    nodeNames(count).map((name, index) => [name, hostAddress(subnet, FIRST_PLACE + index)]),
  );

export const practiceNodes = (
  labs: readonly LabName[],
  { overlay, swarm }: LabSettings,
): PracticeNodes =>
  labs.includes("swarm")
    ? {
        lab: "swarm",
        subnet: swarm.subnet,
        count: swarm.nodes,
        kind: "container",
        image: swarm.debian === 13 ? "node13" : "node",
        slowness: swarm.slowness,
      }
    : {
        lab: "overlay",
        subnet: overlay.subnet,
        count: overlay.nodes,
        kind: overlay.practiceNodes,
        image: "node",
        slowness: overlay.slowness,
      };

/** The objects that practice nodes create on this host and its engine. */
export function practiceObjects({ lab, kind, count }: PracticeNodes): HostObjects {
  const names = nodeNames(count);
  return {
    network: [`${lab}-lan`],
    ...(kind === "container"
      ? { container: names, volume: names.map(nodeVolume) }
      : { interface: names.map((_, index) => `vm-node${index + 1}`) }),
  };
}

/** The volume of the engine on a practice node. */
export const nodeVolume = (node: string): string => `${node}-docker`;
