import { readFacts } from "../../internal/shell/facts.ts";
import { isAddress, isInside } from "../../internal/util/cidr.ts";
import type { SwarmPlace } from "../cluster/settings.ts";

// What the managers know about the nodes, and which of them may run a service's tasks.

/** The label in which `SwarmCluster` keeps a node's `nodeName`. */
const NAME_LABEL = "dockernet.host";

export interface Node {
  /** The node's `nodeName`, or the id of a node that no `SwarmCluster` has joined. */
  readonly name: string;
  /** True if the node accepts new tasks. */
  readonly isUsable: boolean;
  /** The values that constraints compare, by key, such as `node.role`. */
  readonly attributes: Readonly<Record<string, string | undefined>>;
  /** The volumes and folders that a started task of the service has mounted on this node. */
  readonly usedVolumes: readonly string[];
  readonly hasRunningTask: boolean;
}

type Labels = Readonly<Record<string, string>> | null | undefined;

interface InspectedNode {
  readonly ID: string;
  readonly Spec: { readonly Role: string; readonly Availability: string; readonly Labels: Labels };
  readonly Status: { readonly State: string; readonly Addr?: string };
  readonly Description?: {
    readonly Hostname?: string;
    readonly Platform?: { readonly OS?: string; readonly Architecture?: string };
    readonly Engine?: { readonly Labels: Labels };
  };
}

interface InspectedTask {
  readonly NodeID?: string;
  readonly Status: {
    readonly State?: string;
    readonly ContainerStatus?: { readonly ContainerID?: string };
  };
  readonly Spec: { readonly ContainerSpec?: { readonly Mounts?: readonly { Source?: string }[] } };
}

/**
 * Parses the output of nodes.sh. A preview comes before the changes of the program's `SwarmCluster`,
 * so the roles and labels of `declared` take the place of the managers' values.
 */
export function parseNodes(printed: string, declared: readonly SwarmPlace[]): Node[] {
  const facts = readFacts(printed);
  const tasks = facts.all("task").map((line): InspectedTask => JSON.parse(line));
  const started = tasks.filter(({ Status }) => Status.ContainerStatus?.ContainerID);
  const nodes = facts.all("node").map((line): Node => {
    const node: InspectedNode = JSON.parse(line);
    const name = node.Spec.Labels?.[NAME_LABEL] ?? node.ID;
    const planned = declared.find(({ nodeName }) => nodeName === name);
    const availability = planned ? (planned.availability ?? "active") : node.Spec.Availability;
    const ownTasks = started.filter(({ NodeID }) => NodeID === node.ID);
    const mounts = ownTasks.flatMap(({ Spec }) => Spec.ContainerSpec?.Mounts ?? []);
    return {
      name,
      isUsable: node.Status.State === "ready" && availability === "active",
      attributes: attributesOf(node, planned),
      usedVolumes: mounts.flatMap(({ Source }) => Source ?? []),
      hasRunningTask: ownTasks.some(({ Status }) => Status.State === "running"),
    };
  });
  return nodes.toSorted((one, other) => (one.name < other.name ? -1 : 1));
}

function attributesOf(
  { ID, Spec, Status, Description }: InspectedNode,
  planned: SwarmPlace | undefined,
): Node["attributes"] {
  const labels = planned ? { ...planned.labels, [NAME_LABEL]: planned.nodeName } : Spec.Labels;
  const prefixed = (prefix: string, values: Labels) =>
    Object.fromEntries(Object.entries(values ?? {}).map(([key, value]) => [prefix + key, value]));
  return {
    "node.id": ID,
    "node.hostname": Description?.Hostname,
    "node.ip": Status.Addr,
    "node.role": planned ? (planned.role ?? "worker") : Spec.Role,
    "node.platform.os": Description?.Platform?.OS,
    "node.platform.arch": Description?.Platform?.Architecture,
    ...prefixed("node.labels.", labels),
    ...prefixed("engine.labels.", Description?.Engine?.Labels),
  };
}

/** Matches a constraint's key, operator and value. */
export const CONSTRAINT = /^([\w.-]+)\s*(==|!=)\s*(\S+)$/;

/** Like the managers, ignores the case of values. */
export function meetsConstraints({ attributes }: Node, constraints: readonly string[]): boolean {
  return constraints.every((constraint) => {
    const [, key = "", operator, value = ""] = CONSTRAINT.exec(constraint) ?? [];
    const actual = attributes[key] ?? "";
    const isRange = key === "node.ip" && value.includes("/");
    const matches = isRange
      ? isAddress(actual) && isInside(value, actual)
      : actual.toLowerCase() === value.toLowerCase();
    return matches === (operator === "==");
  });
}

export const isNodeId = (name: string): boolean => /^[a-z0-9]{25}$/.test(name);

/** Returns the constraint that keeps tasks on a node. A name stays when the node joins anew. */
export const constraintFor = (name: string): string =>
  isNodeId(name) ? `node.id==${name}` : `node.labels.${NAME_LABEL}==${name}`;
