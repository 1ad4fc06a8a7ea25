import {
  type Change,
  changedSettings,
  harmlessLines,
  hasChanged,
  interruptionLines,
} from "../../host/script/change.ts";
import { type RecordedNode, SwarmNodeRecord } from "../../internal/state/records/swarm.ts";
import type { SwarmPlace } from "./settings.ts";

// What a preview says about the steps of a swarm.

const REPLACING = {
  dataPort: SwarmNodeRecord.variables("dataPort"),
  pools: SwarmNodeRecord.variables("pools"),
  poolPrefix: SwarmNodeRecord.variables("poolPrefix"),
};
const [REMOVED = ""] = SwarmNodeRecord.variables("removedId");

export function describeNodeChange(change: Change, nodeName: string): string[] {
  const action = `take node ${nodeName} out of its swarm, and let it join anew`;
  const consequence = "its tasks and overlays end";
  if (change.operation === "replace") {
    const settings = changedSettings(change, REPLACING);
    const causes = settings.length > 0 ? settings : [{ text: "a replacement", isCertain: true }];
    return interruptionLines(change, action, causes, consequence);
  }
  const wasRemoved = hasChanged(change, REMOVED) && change.after[REMOVED] !== "";
  const causes = wasRemoved ? [{ text: "a manager has removed the node", isCertain: true }] : [];
  return interruptionLines(change, action, causes, consequence);
}

type Place = Pick<SwarmPlace, "nodeName" | "role" | "availability">;

/** `recorded` are the nodes of the last update, and `declared` are the living nodes of the program. */
export function describeRoleChanges(
  change: Change,
  recorded: readonly RecordedNode[],
  declared: readonly Place[],
): string[] {
  const places = new Map(declared.map((place) => [place.nodeName, place]));
  const lines = recorded.flatMap((node) => linesFor(node, places.get(node.nodeName)));
  return lines.length > 0 ? lines : harmlessLines(change);
}

function linesFor(before: RecordedNode, after: Place | undefined): string[] {
  const node = `node ${before.nodeName}`;
  if (!after) return [`will drain ${node}, and remove it from the swarm: its tasks move`];
  const { role = "worker", availability = "active" } = after;
  const lines: string[] = [];
  if (role !== before.role) lines.push(`will make ${node} a ${role}`);
  if (availability === "drain" && before.availability !== "drain")
    lines.push(`will drain ${node}: its tasks move`);
  return lines;
}
