import type * as pulumi from "@pulumi/pulumi";
import { failureTolerance } from "../../etcd/args/settings.ts";
import type { Host } from "../../host/machines/host.ts";
import type { ListedNode } from "../../internal/state/records/swarm.ts";
import { isAddress } from "../../internal/util/cidr.ts";
import { counted, firstDuplicate } from "../../internal/util/lists.ts";
import { reservedProblem } from "../../internal/util/ranges.ts";

/** Name, address and role of a node of a swarm. */
export interface SwarmPlace {
  /**
   * Name of the node: letters, digits and hyphens. The name becomes part of resource names, and is
   * the value of the node's label `dockernet.host`.
   */
  readonly nodeName: string;
  /**
   * IPv4 address that the node advertises to the other nodes. The node listens there on TCP and UDP
   * port 7946, and a manager also listens on TCP port 2377.
   */
  readonly address: pulumi.Input<string>;
  /**
   * IPv4 address to which the other nodes send container traffic (VXLAN).
   * @default - `address`
   */
  readonly dataAddress?: pulumi.Input<string>;
  /**
   * Whether the node takes part in the decisions of the swarm (`manager`) or only runs tasks
   * (`worker`). A manager runs tasks, too.
   * @default "worker"
   */
  readonly role?: "manager" | "worker";
  /**
   * Whether the node runs tasks of services: `active` runs tasks, `pause` accepts no new tasks, and
   * `drain` runs no tasks. With `pause` or `drain`, other containers keep running, but no container
   * can start on an overlay.
   * @default "active"
   */
  readonly availability?: "active" | "pause" | "drain";
  /**
   * Labels of the node, for placement constraints (`node.labels.KEY==VALUE`). Any other label of
   * the node is removed.
   * @default - none
   */
  readonly labels?: Readonly<Record<string, string>>;
}

/** A node of a swarm and its host. */
export interface SwarmNode extends SwarmPlace {
  /**
   * The node's host. The host must have docker and curl installed, and scripts must run as root on
   * it.
   */
  readonly host: Host;
}

/**
 * Maximum number of managers in a swarm. Docker's documentation advises against more, because each
 * write has to wait for more replies.
 */
const MOST_MANAGERS = 7;

/** Returns an error message if the given nodes cannot form a swarm, otherwise undefined. */
export function swarmProblem(nodes: readonly pulumi.Unwrap<SwarmPlace>[]): string | undefined {
  const managers = nodes.filter(({ role }) => role === "manager");
  if (managers.length < 1 || managers.length > MOST_MANAGERS) {
    return `expected 1 to ${MOST_MANAGERS} managers of a swarm, got ${managers.length}`;
  }
  const duplicate =
    firstDuplicate(nodes.map(({ nodeName }) => nodeName)) ??
    firstDuplicate(nodes.map(({ address }) => address));
  const nodeProblem = nodes.map(placeProblem).find(Boolean);
  return nodeProblem ?? (duplicate && `two nodes of a swarm cannot both be ${duplicate}`);
}

function placeProblem({
  nodeName,
  address,
  dataAddress = address,
  labels = {},
}: pulumi.Unwrap<SwarmPlace>): string | undefined {
  if (!/^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/.test(nodeName)) {
    return `expected a swarm node name of 1 to 63 letters, digits and hyphens, got ${JSON.stringify(nodeName)}`;
  }
  const wrong = [address, dataAddress].find((each) => !isAddress(each));
  if (wrong !== undefined)
    return `swarm node ${nodeName}: expected an IPv4 address, got ${JSON.stringify(wrong)}`;
  const label = Object.entries(labels).find(
    ([key, value]) => !/^[\w.-]+$/.test(key) || !/^[\w.-]*$/.test(value),
  );
  return (
    label &&
    `swarm node ${nodeName}: expected a label of letters, digits and _.-, got ${JSON.stringify(label)}`
  );
}

/** Returns an error message if Docker would reject a UDP port for VXLAN, otherwise undefined. */
export const dataPortProblem = (port: number): string | undefined =>
  Number.isInteger(port) && port >= 1024 && port <= 49_151
    ? undefined
    : `expected a UDP port of 1024 to 49151 for a swarm's VXLAN packets, got ${port}`;

/**
 * Returns an error message if a swarm cannot allocate subnets of the given prefix length from the
 * address pools, otherwise undefined.
 */
export function poolsProblem(pools: readonly string[], prefix: number): string | undefined {
  const reserved = pools.map((pool) => reservedProblem(pool)).find(Boolean);
  if (reserved) return reserved;
  const small = pools.find((pool) => Number(pool.split("/")[1]) > prefix);
  const isValidPrefix = Number.isInteger(prefix) && prefix <= 29;
  if (small === undefined && isValidPrefix) return undefined;
  return `expected swarm address pools of /${prefix} or larger, and a prefix length of at most /29, got ${small ?? prefix}`;
}

/** Returns a node as roles.sh gets it. The settings are the availability, and then the labels. */
export function listedNodeOf(
  id: string,
  { nodeName, role = "worker", availability = "active", labels = {} }: SwarmPlace,
): ListedNode & { readonly settings: readonly string[] } {
  const sortedLabels = Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .sort();
  return { id, nodeName, role, settings: [availability, ...sortedLabels] };
}

export const addressPairOf = ({
  address,
  dataAddress = address,
}: SwarmPlace): Required<Pick<SwarmPlace, "address" | "dataAddress">> => ({ address, dataAddress });

/**
 * Returns a warning for an even number of managers, which tolerates no more failures than one
 * manager fewer would. Returns undefined for an odd number.
 */
export function managersWarning(count: number): string | undefined {
  if (count % 2 === 1) return undefined;
  const tolerated = failureTolerance(count);
  return (
    `${count} managers tolerate ${counted(tolerated, "failure")}, the same as ` +
    `${counted(count - 1, "manager")}. Use an odd number of managers`
  );
}
