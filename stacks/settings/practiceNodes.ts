import { hostAddress } from "../../components/internal/index.ts";
import type { HostObjects } from "../labs/describe.ts";
import type { LabName, LabSettings } from "../labs/index.ts";

/** The settings of the practice nodes, taken from the settings of the lab `swarm` or `overlay`. */
export interface PracticeNodes {
  readonly lab: "overlay" | "swarm";
  /** The subnet of the LAN that connects the practice nodes. */
  readonly subnet: string;
  readonly count: number;
  readonly kind: "container" | "vm";
  /** The image of practice nodes that run as containers. */
  readonly image: "node" | "node13";
  /** The timeout multiplier for practice nodes that run as containers. */
  readonly slowness: number;
}

/**
 * Returns the names of the practice nodes, which follow the tutorial: docker-node1, docker-node2,
 * and so on.
 */
export const nodeNames = (count: number): string[] =>
  Array.from({ length: count }, (_, i) => `docker-node${i + 1}`);

/**
 * The offset of the first practice node's IP address within its subnet: the 141 in the tutorial's
 * 192.168.174.141.
 */
const FIRST_PLACE = 141;

/** Returns the address of each practice node, by node name. */
export const nodeAddresses = ({
  subnet,
  count,
}: Pick<PracticeNodes, "subnet" | "count">): Record<string, string> =>
  Object.fromEntries(
    nodeNames(count).map((name, index) => [name, hostAddress(subnet, FIRST_PLACE + index)]),
  );

export function practiceNodes(
  labs: readonly LabName[],
  { overlay, swarm }: LabSettings,
): PracticeNodes {
  if (labs.includes("swarm")) {
    return {
      lab: "swarm",
      subnet: swarm.subnet,
      count: swarm.nodes,
      kind: "container",
      image: swarm.debian === 13 ? "node13" : "node",
      slowness: swarm.slowness,
    };
  }
  return {
    lab: "overlay",
    subnet: overlay.subnet,
    count: overlay.nodes,
    kind: overlay.practiceNodes,
    image: "node",
    slowness: overlay.slowness,
  };
}

/**
 * Returns the names of the networks, containers, volumes and interfaces that are created on the
 * workstation for the practice nodes.
 */
export function practiceObjects({ lab, kind, count }: PracticeNodes): HostObjects {
  const names = nodeNames(count);
  return {
    network: [`${lab}-lan`],
    ...(kind === "container"
      ? { container: names, volume: names.map(nodeVolume) }
      : { interface: names.map((_, index) => `vm-node${index + 1}`) }),
  };
}

/** Returns the name of the volume that holds the data of a practice node's Docker engine. */
export const nodeVolume = (node: string): string => `${node}-docker`;
