import { type Finding, warning } from "../../components/lib/util/finding.ts";
import type { AskMachine } from "../../components/machines/knock.ts";
import type { Standing } from "../../components/machines/standing.ts";
import { LabError } from "../hosts/errors.ts";
import {
  type RecordedNode,
  type RecordedSwarm,
  recordedNodeOf,
  recordedSwarms,
} from "./recordedSwarms.ts";
import type { StateResource } from "./state.ts";
import { hasLostMajority, type NodeReport, reportOf, type SurvivingNode } from "./swarmReports.ts";
import { aloneStep, deadNodeStep, strandedManagerStep } from "./swarmSteps.ts";

export interface SwarmPlan {
  readonly steps: readonly Finding[];
  readonly advice: readonly string[];
}

/** Asks all survivors of each swarm that has lost a node. All resources are in plain text. */
export async function planSwarmLosses(
  state: readonly StateResource[],
  forgotten: readonly StateResource[],
  ask: AskMachine,
  patienceMs?: number,
): Promise<SwarmPlan> {
  const lostIds = forgotten.flatMap((each) => recordedNodeOf(each)?.id ?? []);
  const plans: SwarmPlan[] = [];
  for (const swarm of recordedSwarms(state)) {
    const lost = swarm.nodes.filter(({ id }) => lostIds.includes(id));
    if (lost.length === 0) continue;
    const survivors = swarm.nodes.flatMap(({ machine, ...node }): SurvivingNode[] =>
      machine && !lostIds.includes(node.id) ? [{ ...node, machine }] : [],
    );
    const reports = await Promise.all(
      survivors.map((node) => reportOf(node, lostIds, ask, patienceMs)),
    );
    plans.push(planSwarmLoss(swarm, lost, reports));
  }
  return {
    steps: plans.flatMap(({ steps }) => steps),
    advice: plans.flatMap(({ advice }) => advice),
  };
}

type ManagersReport = NodeReport & { readonly standing: Standing };

/** Throws if a manager still hears from a lost node, or if the quorum may still come back. */
function planSwarmLoss(
  swarm: RecordedSwarm,
  lost: readonly RecordedNode[],
  reports: readonly NodeReport[],
): SwarmPlan {
  const heard = lost.find(({ id }) => reports.some(({ stateOf }) => stateOf?.(id) === "Ready"));
  if (heard)
    throw new LabError(
      `${heard.nodeName} is not lost: a manager of the swarm still hears from that node. ` +
        "If the host has a new address or host key, correct the settings, and run pulumi up",
    );
  const managers = reports.filter(
    (each): each is ManagersReport => !(each.standing instanceof Error) && each.standing.isManager,
  );
  const withQuorum = managers.find(({ stateOf }) => stateOf);
  if (withQuorum) return { steps: stepsWithQuorum(withQuorum, managers, lost), advice: [] };

  const lostIds = lost.map(({ id }) => id);
  const bereaved = managers.filter(({ standing }) =>
    standing.managers.some(({ id }) => lostIds.includes(id)),
  );
  const [survivor, ...others] = bereaved;
  if (survivor) {
    if (!hasLostMajority(survivor.standing, lostIds))
      throw quorumMayReturn(swarm, bereaved, lostIds);
    const steps = [
      aloneStep(swarm.name, survivor.node),
      ...others.map(({ node }) => strandedManagerStep(node, survivor.node)),
      ...lost.map((node) => deadNodeStep(node, survivor.node)),
    ];
    return { steps, advice: [] };
  }

  if (swarm.nodes.some(({ id, isManager }) => isManager && !lostIds.includes(id))) {
    const causes = reports.flatMap(({ node, standing }) =>
      standing instanceof Error ? ` (${node.nodeName}: ${standing.message})` : [],
    );
    const what = `no manager with a quorum can be asked about ${namesOf(lost)}${causes.join("")}`;
    return {
      steps: [warning("dead-node", what, "the next pulumi up removes the node")],
      advice: [],
    };
  }
  const advice = `SwarmCluster "${swarm.name}" has no manager left. pulumi up makes a new swarm and reconnects the containers. Services and secrets that no stack declares are lost`;
  return { steps: [], advice: [advice] };
}

function stepsWithQuorum(
  { node: manager, standing, stateOf }: ManagersReport,
  managers: readonly ManagersReport[],
  lost: readonly RecordedNode[],
): Finding[] {
  const isListed = (id: string): boolean => stateOf?.(id) !== undefined;
  // An earlier recovery may have ended after its first step.
  const stranded = managers.filter(
    (each) =>
      !each.stateOf &&
      isListed(each.standing.nodeId) &&
      !standing.managers.some(({ id }) => id === each.standing.nodeId),
  );
  return [
    ...stranded.map(({ node }) => strandedManagerStep(node, manager)),
    ...lost.filter(({ id }) => isListed(id)).map((node) => deadNodeStep(node, manager)),
  ];
}

/** Forgetting one host now would leave no proof later that a majority is lost. */
function quorumMayReturn(
  swarm: RecordedSwarm,
  answering: readonly ManagersReport[],
  lostIds: readonly string[],
): LabError {
  const accounted = [...lostIds, ...answering.map(({ standing }) => standing.nodeId)];
  const missing = (answering[0]?.standing.managers ?? [])
    .filter(({ id }) => !accounted.includes(id))
    .map(({ id, address }) => swarm.nodes.find((each) => each.id === id)?.nodeName ?? address);
  const fact = `SwarmCluster "${swarm.name}" has no quorum, although most of its managers are not lost`;
  if (missing.length === 0)
    return new LabError(`${fact}. Let them reach each other, and run recover again`);
  const flags = missing.map((name) => `--lost ${name}`).join(" ");
  return new LabError(`${fact}. Start ${missing.join(", ")}, or if lost as well, add: ${flags}`);
}

const namesOf = (nodes: readonly RecordedNode[]): string =>
  nodes.map(({ nodeName }) => nodeName).join(", ");
