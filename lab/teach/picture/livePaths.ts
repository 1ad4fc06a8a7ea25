import { hostOf } from "../../../components/internal/index.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import {
  isMisrouted,
  type PathEndpoint,
  pathEndpointOf,
  traceBetween,
} from "../../network/trace/ends.ts";
import { certainDrop } from "../../network/trace/firewall.ts";
import type { NamespaceGraph } from "../../network/trace/namespaceGraph.ts";
import { nodeIdOfHop } from "../../network/trace/objects.ts";
import { describePathEnding, interfacePhrase } from "../../network/trace/path.ts";
import type { EnvironmentContext } from "../../verify/findings/context.ts";
import { environmentNamespaceGraph } from "../../verify/findings/inventory.ts";
import type { LivePath, LivePaths, Model } from "./model.ts";

/**
 * Traces the packet path between every pair of hosts, containers and namespaces in the diagram.
 * Like `lab explain`, the trace reads the kernels' networking state. No packets are sent.
 */
export async function livePaths(context: EnvironmentContext, { nodes }: Model): Promise<LivePaths> {
  const graph = environmentNamespaceGraph(context);
  const isUp = (on: string | undefined) =>
    nodes.some(({ id, kind, state }) => kind === "host" && hostOf(id) === on && state === "up");
  const wanted = nodes.filter(
    ({ id, kind }) => ["host", "container", "namespace"].includes(kind) && isUp(hostOf(id)),
  );
  const found = await Promise.all(
    wanted.map(({ id }) => ignoreProbeError(pathEndpointOf(graph, id))),
  );
  const ends = found.flatMap((end) => (end?.netns.inode === undefined ? [] : end));
  const drawn = new Set(nodes.map(({ id }) => id));
  const pairs = ends.flatMap((from) =>
    ends.map(async (to) => {
      const path =
        from.netns === to.netns
          ? undefined
          : await ignoreProbeError(pathOf(graph, from, to, drawn));
      return path ? [[`${from.id} ${to.id}`, path] as const] : [];
    }),
  );
  return Object.fromEntries((await Promise.all(pairs)).flat());
}

async function pathOf(
  graph: NamespaceGraph,
  from: PathEndpoint,
  to: PathEndpoint,
  drawn: ReadonlySet<string>,
): Promise<LivePath> {
  const path = await traceBetween(graph, from, to);
  if (!path) return { steps: [], blocked: `${to.name} has no address` };
  const drop = await certainDrop(path);
  const down = path.hops.find(({ device }) => device.state === "down");
  const blockedIndex = path.hops.findIndex((hop) => hop === down || hop === drop?.after);
  const reachedHops = blockedIndex < 0 ? path.hops : path.hops.slice(0, blockedIndex + 1);
  const steps: { to: string; by: string }[] = [];
  let entries: string[] = [];
  for (const hop of reachedHops.filter(({ isTunnelled }) => !isTunnelled)) {
    const id = await nodeIdOfHop(graph, hop, path.hops);
    entries.push([hop.device.name, ...hop.entries].join("; "));
    if (!drawn.has(id) || id === (steps.at(-1)?.to ?? from.id)) continue;
    steps.push({ to: id, by: entries.join(" → ") });
    entries = [];
  }
  if (down && path.hops[blockedIndex] === down)
    return { steps, blocked: `${interfacePhrase(down)} is down` };
  if (blockedIndex >= 0) return { steps, blocked: `a rule drops it: ${drop?.rule.text}` };
  const blocked =
    describePathEnding(path) ??
    (isMisrouted(path, to.netns) ? `${path.flow.destination} leads to ${path.at.name}` : undefined);
  if (blocked === undefined && steps.at(-1)?.to !== to.id)
    steps.push({ to: to.id, by: entries.join(" → ") || "the same network namespace" });
  return { steps, blocked };
}
