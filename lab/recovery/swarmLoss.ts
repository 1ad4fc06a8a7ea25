import { failureTolerance } from "../../components/etcd/index.ts";
import {
  type AskMachine,
  lockedManagerAdvice,
  type Standing,
} from "../../components/host/index.ts";
import { type Finding, type StoredResource, sh, warning } from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import {
  type RecordedNode,
  type RecordedSwarm,
  recordedNodeOf,
  recordedSwarms,
} from "./recordedSwarms.ts";
import { hasLostMajority, type NodeReport, reportOf, type SurvivingNode } from "./swarmReports.ts";
import { aloneStep, deadNodeStep, stepAsideStep } from "./swarmSteps.ts";

export interface SwarmPlan {
  readonly steps: readonly Finding[];
  readonly advice: readonly string[];
}

/** Asks all survivors of each swarm that has lost a node. All resources are in plain text. */
export async function planSwarmLosses(
  state: readonly StoredResource[],
  forgotten: readonly StoredResource[],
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
  if (withQuorum) {
    const listed = lost.filter(({ id }) => withQuorum.stateOf?.(id) !== undefined);
    return { steps: listed.map((node) => deadNodeStep(node, withQuorum.node)), advice: [] };
  }

  // A locked manager tells nothing about the swarm, and may bring the quorum back.
  const locked = reports.find(
    ({ standing }) => !(standing instanceof Error) && standing.state === "locked",
  );
  if (locked) throw new LabError(lockedManagerAdvice(locked.node.nodeName));

  const lostIds = lost.map(({ id }) => id);
  const bereaved = managers.filter(({ standing }) =>
    standing.managers.some(({ id }) => lostIds.includes(id)),
  );
  const [survivor, ...others] = bereaved;
  if (survivor) {
    const answeringIds = bereaved.map(({ standing }) => standing.nodeId);
    if (!hasLostMajority(survivor.standing, lostIds))
      throw quorumMayReturn(swarm, survivor, [...lostIds, ...answeringIds]);
    const leavers = others.map(({ node }) => node);
    const steps = [
      ...leavers.map((node) => stepAsideStep(node, survivor.node)),
      aloneStep(swarm.name, survivor.node),
      ...[...lost, ...leavers].map((node) => deadNodeStep(node, survivor.node)),
    ];
    return { steps, advice: [] };
  }

  return planWithoutManager(swarm, lost, reports);
}

/** Plans for a loss about which no manager has said anything. */
function planWithoutManager(
  swarm: RecordedSwarm,
  lost: readonly RecordedNode[],
  reports: readonly NodeReport[],
): SwarmPlan {
  const managers = swarm.nodes.filter(({ isManager }) => isManager);
  const surviving = managers.filter(({ id }) => !lost.some((each) => each.id === id));
  if (surviving.length === 0) {
    const advice = `SwarmCluster "${swarm.name}" has no manager left. pulumi up makes a new swarm and reconnects the containers. Services and secrets that no stack declares are lost`;
    return { steps: [], advice: [advice] };
  }
  const silences = reports.flatMap(({ node, standing }) =>
    standing instanceof Error && surviving.some(({ id }) => id === node.id)
      ? ` (${node.nodeName}: ${standing.message})`
      : [],
  );
  const what = `no manager with a quorum can be asked about ${namesOf(lost)}${silences.join("")}`;
  // Once the hosts are forgotten, no later recovery could let a survivor go on alone.
  if (silences.length > 0 && managers.length - surviving.length > failureTolerance(managers.length))
    throw new LabError(`${what}. ${startOrName(surviving)}`);
  return { steps: [warning("dead-node", what, "the next pulumi up removes the node")], advice: [] };
}

function quorumMayReturn(
  swarm: RecordedSwarm,
  survivor: ManagersReport,
  accountedIds: readonly string[],
): LabError {
  const fact = `SwarmCluster "${swarm.name}" has no quorum, although most of its managers are not lost`;
  const missing = survivor.standing.managers.filter(({ id }) => !accountedIds.includes(id));
  const recorded = swarm.nodes.filter(({ id }) => missing.some((each) => each.id === id));
  if (recorded.length > 0) return new LabError(`${fact}. ${startOrName(recorded)}`);
  if (missing.length === 0)
    return new LabError(`${fact}. Let them reach each other, and run recover again`);
  const { nodeName, address, dataAddress } = survivor.node;
  return new LabError(
    `${fact}. Start the manager at ${missing.map((each) => each.address).join(", ")}, which this stack does not know. ` +
      `If that manager is lost as well, first run on ${nodeName}: ` +
      sh`docker swarm init --force-new-cluster --advertise-addr ${address} --data-path-addr ${dataAddress}`,
  );
}

function startOrName(nodes: readonly RecordedNode[]): string {
  const flags = nodes.map(({ nodeName }) => sh`--lost ${nodeName}`).join(" ");
  return `Start ${namesOf(nodes)}, or if lost as well, add: ${flags}`;
}

const namesOf = (nodes: readonly RecordedNode[]): string =>
  nodes.map(({ nodeName }) => nodeName).join(", ");
