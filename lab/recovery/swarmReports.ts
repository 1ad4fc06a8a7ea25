import { failureTolerance } from "../../components/etcd/index.ts";
import {
  type AskMachine,
  type Machine,
  parseStanding,
  STANDING,
  type Standing,
} from "../../components/host/index.ts";
import { poll, readFacts } from "../../components/internal/index.ts";
import type { RecordedNode } from "./recordedSwarms.ts";

/** A manager needs up to 17 s to miss a node, and as long to elect a new leader. */
const PATIENCE_MS = 40_000;
const PAUSE_MS = 2_000;

const NODE_STATES = "docker node ls --format '{{.ID}} {{.Status}}' </dev/null";

export type SurvivingNode = RecordedNode & { readonly machine: Machine };

/** What a surviving node says about its swarm. */
export interface NodeReport {
  readonly node: SurvivingNode;
  readonly standing: Standing | Error;
  /** From a manager with a quorum: a node's state, such as `Ready`, or undefined if unlisted. */
  readonly stateOf?: (id: string) => string | undefined;
}

/** True if the lost nodes were so many of the managers that no quorum can return. */
export function hasLostMajority({ managers }: Standing, lostIds: readonly string[]): boolean {
  const lost = managers.filter(({ id }) => lostIds.includes(id));
  return lost.length > failureTolerance(managers.length);
}

/** Asks a node, and gives a manager the time to notice the loss. */
export async function reportOf(
  node: SurvivingNode,
  lostIds: readonly string[],
  ask: AskMachine,
  patienceMs = PATIENCE_MS,
): Promise<NodeReport> {
  return poll(() => askOnce(node, ask), {
    until: (report) => isFinal(report, lostIds),
    end: Date.now() + patienceMs,
    pauseMs: PAUSE_MS,
  });
}

async function askOnce(node: SurvivingNode, ask: AskMachine): Promise<NodeReport> {
  const printed = await ask(node.machine, STANDING);
  const standing = printed instanceof Error ? printed : parseStanding(printed);
  if (standing instanceof Error || standing.clusterId === undefined) return { node, standing };
  const states = await ask(node.machine, NODE_STATES);
  return states instanceof Error
    ? { node, standing }
    : { node, standing, stateOf: readFacts(states).get };
}

function isFinal({ standing, stateOf }: NodeReport, lostIds: readonly string[]): boolean {
  if (standing instanceof Error || !standing.isManager) return true;
  // A leader goes on answering for some seconds without its majority.
  if (hasLostMajority(standing, lostIds)) return stateOf === undefined;
  return stateOf !== undefined && !lostIds.some((id) => stateOf(id) === "Ready");
}
