import {
  type Finding,
  markAsPlaced,
  problem,
  type Shell,
  sh,
  warning,
} from "../../../components/internal/index.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import {
  managersOf,
  missingLabels,
  NO_IMAGE,
  nodesOfAny,
  type SwarmNode,
  type SwarmTask,
  swarmNodes,
  swarmReplicas,
  swarmTasks,
} from "../../hosts/swarm.ts";
import { swarmMembership } from "../../hosts/swarmMembership.ts";
import { lockedFault } from "../../network/faults/swarmAttachment.ts";
import { type EnvironmentContext, type EnvironmentHost, environmentHost } from "./context.ts";

/** Returns the `lab recover` command, which reverts manual changes to a swarm. */
const recoverCommand = ({ environment }: EnvironmentContext): Shell =>
  markAsPlaced(sh`npx lab recover ${environment}`);

/**
 * True if the named container is a task of a swarm service. The swarm replaces a task that stops.
 */
export const isTask = ({ outputs: { checks } }: EnvironmentContext, name: string): boolean =>
  checks.some((check) => check.kind === "swarmService" && check.service === name);

/**
 * Returns the findings of a query to the swarm's managers. If the managers do not respond, returns
 * that failure as a finding.
 */
const queryManagers = (
  context: EnvironmentContext,
  ask: () => Promise<Finding[]>,
): Promise<Finding[]> =>
  ask().catch(async (error) => {
    if (!(error instanceof ProbeError)) throw error;
    const locked = await lockedManagerFaults(context);
    if (locked.length > 0) return locked;
    return [problem("swarm-managers", error.message, recoverCommand(context))];
  });

async function lockedManagerFaults(context: EnvironmentContext): Promise<Finding[]> {
  const perManager = allManagers(context).map(async (name) => {
    const host = environmentHost(context, name);
    const { kind } = await swarmMembership(host.session);
    return kind === "locked" ? [lockedFault(host)] : [];
  });
  return (await Promise.all(perManager)).flat();
}

const allManagers = ({ outputs: { checks } }: EnvironmentContext): string[] => [
  ...new Set(checks.flatMap((check) => (check.kind === "swarmNodes" ? managersOf(check) : []))),
];

/** Returns the faults of the named swarm nodes, according to a swarm manager. */
export async function swarmNodeFaults(
  context: EnvironmentContext,
  names: readonly string[],
): Promise<Finding[]> {
  return queryManagers(context, async () => {
    const sessions = (name: string | undefined) => environmentHost(context, name).session;
    const nodes = await nodesOfAny(sessions, allManagers(context));
    const faults = names.map(async (name): Promise<Finding[]> => {
      const entries = nodes.filter((node) => node.name === name);
      const [node] = entries;
      const wrong = (id: string, what: string) => [
        problem(id, `${name} ${what}`, recoverCommand(context)),
      ];
      if (!node)
        return wrong(
          "swarm-removed",
          "is not a node of the swarm: its engine has left, or was removed",
        );
      if (entries.length > 1)
        return wrong(
          "swarm-twice",
          "is listed twice in the swarm: its engine has joined a second time",
        );
      if (node.state === "ready") return manualChangeFaults(context, node);
      return [await silentFault(context, name), ...manualChangeFaults(context, node)];
    });
    return (await Promise.all(faults)).flat();
  });
}

/** Asks a swarm node's Docker engine why the node does not respond to the swarm's managers. */
async function silentFault(context: EnvironmentContext, name: string): Promise<Finding> {
  const host = environmentHost(context, name);
  const membership = await swarmMembership(host.session);
  if (membership.kind === "locked") return lockedFault(host);
  if (membership.kind === "left") {
    const what = `${name} is not in a swarm: its engine has left, or lost the data of the swarm`;
    return problem("swarm-left", what, recoverCommand(context));
  }
  if (membership.kind === "error") {
    return problem(
      "swarm-error",
      `${name} cannot take part in the swarm: ${membership.self.problem}`,
      recoverCommand(context),
    );
  }
  return warning("swarm-silent", `the engine of ${name} does not answer the managers of the swarm`);
}

function manualChangeFaults(
  context: EnvironmentContext,
  { name, role, availability, labels }: SwarmNode,
): Finding[] {
  const checks = context.outputs.checks.filter((check) => check.kind === "swarmNodes");
  const roles = checks.flatMap(({ expect }) => expect[name] ?? []);
  const missing = checks.flatMap((check) => missingLabels(check.labels?.[name], labels));
  const fix = recoverCommand(context);

  const faults: Finding[] = [];
  if (availability !== "active") {
    const what = `${name} is set to ${availability}, so it takes no tasks`;
    faults.push(problem("swarm-availability", what, fix));
  }
  for (const wanted of roles) {
    if (wanted === role) continue;
    const what = `${name} is a ${role}, but the lab expects a ${wanted}: it was changed by hand`;
    faults.push(problem("swarm-role", what, fix));
  }
  for (const label of missing) {
    const what = `${name} does not have the label ${label}, which is used to place tasks`;
    faults.push(problem("swarm-label", what, fix));
  }
  return faults;
}

/** Returns the faults of a swarm service and its tasks, according to a swarm manager. */
export async function serviceFaults(
  context: EnvironmentContext,
  { session }: EnvironmentHost,
  service: string,
  tasks: number,
): Promise<Finding[]> {
  return queryManagers(context, async () => {
    const found = await swarmTasks(session, service);
    const replicas = await swarmReplicas(session, service);
    const names = new Map((await swarmNodes(session)).map(({ id, name }) => [id, name]));
    if (!found) {
      const what = `the managers have no service ${service}: it was removed`;
      return [problem("service-missing", what, recoverCommand(context))];
    }
    const faults: Finding[] = [];
    if (replicas !== undefined && replicas !== tasks) {
      const what =
        `the service ${service} is set to ${replicas} tasks, but the lab expects ${tasks}: ` +
        "it was scaled by hand";
      faults.push(problem("service-scale", what, recoverCommand(context)));
    }
    for (const task of found) {
      if (task.state === "running") continue;
      faults.push(taskFault(context, service, task, names.get(task.nodeId)));
    }
    return faults;
  });
}

function taskFault(
  context: EnvironmentContext,
  service: string,
  { state, problem: why }: Pick<SwarmTask, "state" | "problem">,
  on: string | undefined,
): Finding {
  if (on !== undefined && NO_IMAGE.test(why)) {
    const what = `${on} has no image of the service ${service} (${why}): it was removed`;
    return problem("service-image", what, recoverCommand(context));
  }
  const where = on === undefined ? "" : ` on ${on}`;
  return warning("service-task", `a task of the service ${service}${where} is ${state}: ${why}`);
}
