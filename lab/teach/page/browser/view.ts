import { counted } from "../../../../components/lib/util/lists.ts";
import type { LivePaths, Model, ModelCheck, ModelLink, ModelNode } from "../../picture/model.ts";
import { kindWords } from "./words.ts";

/** A captured packet at one interface. */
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
  /** Ids of each lab's nodes, with the nodes that contain or connect to them. */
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

  /** The name of a node, made unique if another node has the same name. */
  label({ id, kind, name }: ModelNode): string {
    const namesakes = this.model.nodes.filter((each) => each.name === name && each.id !== id);
    if (namesakes.length === 0) return name;
    const host = this.hostOf(id);
    if (namesakes.every((each) => each.kind !== kind)) return `${name} (${kindWords(kind)})`;
    return `${name} on ${host?.name ?? "no host"}`;
  }

  /**
   * The address or subnet of a node, if known; for a container, the address of one of its veth
   * interfaces.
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
    const around = this.node(this.node(id)?.in);
    return around === undefined || around.kind === "host" ? around : this.hostOf(around.id);
  }

  checksOf(id: string): readonly ModelCheck[] {
    return this.model.checks.filter(({ nodes, links }) => nodes.includes(id) || links.includes(id));
  }

  inLab(id: string, lab: string | undefined): boolean {
    return lab === undefined || (this.labs[lab] ?? []).includes(id);
  }
}

/** Facts, with live values in place of those from the settings. */
export const factsOf = ({
  facts,
  live,
}: ModelNode | ModelLink): Readonly<Record<string, string>> => ({
  ...facts,
  ...live,
});

/** Describes the faults of a node or link, for a mark beside its name; empty without faults. */
export function troubleOf({ state, failed }: ModelNode | ModelLink): string {
  return [
    ...(state === "up" || state === "unknown" ? [] : [state]),
    ...(failed.length > 0 ? [`${counted(failed.length, "check")} failed`] : []),
  ].join(", ");
}

export function summaryOf({ model: { checks, live } }: View): string {
  const failed = checks.filter(({ passed }) => !passed).length;
  return live ? `${checks.length - failed} passed, ${failed} failed` : "Not checked";
}
