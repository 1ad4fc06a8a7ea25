import { type Path, pathBetween } from "../../../verify/topology/paths.ts";
import type { ModelLink, ModelNode } from "../../picture/model.ts";
import { factsOf, faultSummaryOf, type View } from "./view.ts";
import { factLabel, linkFacts } from "./words.ts";

type Facts = readonly (readonly [name: string, value: string])[];

/** One hop of a packet's path, as the side panel lists the hop. */
export interface Step {
  readonly from: string;
  readonly to: string;
  /**
   * The link that the packet crosses in this hop. Undefined if a kernel forwards the packet
   * instead.
   */
  readonly link: ModelLink | undefined;
  readonly by: string;
  readonly facts: Facts;
  /**
   * Describes the faults of the hop's link and of the hop's destination. Empty if no fault is
   * known.
   */
  readonly trouble: string;
}

/**
 * The path that a packet takes from one object to another, with the faults found along the path.
 */
export interface Route {
  readonly steps: readonly Step[];
  /** The reason why packets cannot reach the destination. Undefined if the path is not blocked. */
  readonly blocked: string | undefined;
  /** The id of the last node that a packet reaches on a blocked path. */
  readonly at: string | undefined;
  /** One description for each node or link on the path that does not work. */
  readonly broken: readonly string[];
}

/**
 * The names of the facts that the panel shows for each hop of a path: the addresses, firewall rules
 * and table entries that affect a passing packet.
 */
const HOP_FACTS = ["interface", "subnet", "gateway", "vni", "fdb", "nat", "isolation", "route"];

function observedPath({ paths, model }: View, start: string, end: string): Path | undefined {
  const { steps, blocked } = paths[`${start} ${end}`] ?? {};
  const hops = steps?.map(({ to, by }, index) => {
    const from = steps[index - 1]?.to ?? start;
    const link = model.links.find((each) =>
      [each.from, each.to].every((id) => id === from || id === to),
    );
    return { from, to, by, link };
  });
  if (!hops) return undefined;
  if (blocked === undefined) return { hops };
  return { hops, blocked, at: hops.at(-1)?.to ?? start, astray: false };
}

export function routeBetween(view: View, from: string, to: string): Route {
  const path = observedPath(view, from, to) ?? pathBetween(view.model, from, to);
  const steps = path.hops.map((hop): Step => {
    const link = view.model.links.find((each) => each === hop.link);
    const start = view.node(hop.from);
    const end = view.node(hop.to);
    const endFacts =
      link && start && end
        ? linkFacts(factsOf(link), link.from === hop.from, view.label(start), view.label(end))
        : [];
    const nodeFacts = end ? Object.entries(factsOf(end)) : [];
    const hopFacts = nodeFacts.filter(([name]) => HOP_FACTS.includes(name));
    const trouble = [link, end]
      .filter((each) => each !== undefined)
      .map(faultSummaryOf)
      .filter((each) => each !== "");
    return {
      ...hop,
      link,
      facts: [...endFacts, ...hopFacts.map(([name, value]) => [factLabel(name), value] as const)],
      trouble: [...new Set(trouble)].join(", "),
    };
  });
  const { blocked } = path;
  const at = path.blocked === undefined ? undefined : path.at;
  const visited = [from, ...steps.map((step) => step.to)].flatMap((id) => view.node(id) ?? []);
  const broken = visited.filter(isDead).map((node) => `${view.label(node)} is ${node.state}`);
  for (const { link, by } of steps) {
    if (link && isLinkBroken(link)) broken.push(`${by} (${faultSummaryOf(link)})`);
  }
  return { steps, blocked, at, broken };
}

const isDead = ({ state }: ModelNode | ModelLink): boolean =>
  state === "down" || state === "missing";

export const isLinkBroken = (link: ModelLink): boolean => isDead(link) || link.failed.length > 0;
