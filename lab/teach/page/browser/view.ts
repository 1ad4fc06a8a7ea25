import { counted } from "../../../../components/internal/index.ts";
import type { LivePaths, Model, ModelCheck, ModelLink, ModelNode } from "../../picture/model.ts";
import { kindLabel } from "./words.ts";

/** One step in the replay of a packet capture: a packet that was seen at one interface. */
export interface PlayedHop {
  readonly packet: string;
  readonly node: string;
  readonly at: string;
  readonly text: string;
}

export interface PageData {
  readonly played?: readonly PlayedHop[] | undefined;
  readonly paths?: LivePaths | undefined;
  readonly model: Model;
  /**
   * The node ids to show for each lab: the lab's own nodes, plus the nodes that contain them or
   * connect to them.
   */
  readonly labs: Readonly<Record<string, readonly string[]>>;
}

export class View {
  readonly model: Model;
  readonly labs: PageData["labs"];
  readonly paths: LivePaths;
  readonly #nodes: ReadonlyMap<string, ModelNode>;

  constructor({ model, labs, paths = {} }: PageData) {
    this.paths = paths;
    this.model = model;
    this.labs = labs;
    this.#nodes = new Map(model.nodes.map((node) => [node.id, node]));
  }

  node(id: string | undefined): ModelNode | undefined {
    return this.#nodes.get(id ?? "");
  }

  /**
   * Returns a node's display name. If another node has the same name, adds the node's kind or host
   * to tell the two apart.
   */
  label({ id, kind, name }: ModelNode): string {
    const namesakes = this.model.nodes.filter((each) => each.name === name && each.id !== id);
    if (namesakes.length === 0) return name;
    const host = this.hostOf(id);
    if (namesakes.every((each) => each.kind !== kind)) return `${name} (${kindLabel(kind)})`;
    return `${name} on ${host?.name ?? "no host"}`;
  }

  /**
   * Returns a node's IP address or subnet, if known. For a container, returns the address of one of
   * the container's veth interfaces.
   */
  addressOf(node: ModelNode): string | undefined {
    const { address, subnet } = factsOf(node);
    const ends = this.model.links.flatMap((link) => {
      const { fromAddress, toAddress } =
        link.kind === "veth" && node.kind !== "host" ? factsOf(link) : {};
      return [
        link.from === node.id ? fromAddress : undefined,
        link.to === node.id ? toAddress : undefined,
      ];
    });
    return address ?? subnet ?? ends.find((each) => each !== undefined);
  }

  hostOf(id: string): ModelNode | undefined {
    const parent = this.node(this.node(id)?.in);
    return parent === undefined || parent.kind === "host" ? parent : this.hostOf(parent.id);
  }

  checksOf(id: string): readonly ModelCheck[] {
    return this.model.checks.filter(({ nodes, links }) => nodes.includes(id) || links.includes(id));
  }

  inLab(id: string, lab: string | undefined): boolean {
    return lab === undefined || (this.labs[lab] ?? []).includes(id);
  }
}

/**
 * Returns all facts of a node or link. A value observed on the host overrides the value from the
 * settings.
 */
export const factsOf = ({
  facts,
  live,
}: ModelNode | ModelLink): Readonly<Record<string, string>> => ({
  ...facts,
  ...live,
});

/**
 * Returns a short text about the faults of a node or link, such as "down, 2 checks failed". Returns
 * an empty string if the node or link has no faults.
 */
export function faultSummaryOf({ state, failed }: ModelNode | ModelLink): string {
  const faults: string[] = [];
  if (state !== "up" && state !== "unknown") faults.push(state);
  if (failed.length > 0) faults.push(`${counted(failed.length, "check")} failed`);
  return faults.join(", ");
}

export function summaryOf({ model: { checks, live } }: View): string {
  const failed = checks.filter(({ passed }) => !passed).length;
  return live ? `${checks.length - failed} passed, ${failed} failed` : "Not checked";
}
