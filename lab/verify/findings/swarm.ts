import { type Finding, problem, warning } from "../../hosts/finding.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { placed, type Shell, sh } from "../../hosts/shell.ts";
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
import { type EnvironmentContext, type EnvironmentHost, environmentHost } from "./context.ts";

/** The command that reverts manual changes to a swarm. */
const again = ({ environment }: EnvironmentContext): Shell =>
  placed(sh`npx lab recover ${environment}`);

/** Whether a container of an environment is a task of a service, which its swarm replaces. */
export const isTask = ({ outputs: { checks } }: EnvironmentContext, name: string): boolean =>
  checks.some((check) => check.kind === "swarmService" && check.service === name);

/** Returns the faults that a manager reports, or a fault if it does not answer. */
const unlessUnanswered = (
  context: EnvironmentContext,
  ask: () => Promise<Finding[]>,
): Promise<Finding[]> =>
  ask().catch((error) => {
    if (error instanceof ProbeError)
      return [problem("swarm-managers", error.message, again(context))];
    throw error;
  });

const allManagers = ({ outputs: { checks } }: EnvironmentContext): string[] => [
  ...new Set(checks.flatMap((check) => (check.kind === "swarmNodes" ? managersOf(check) : []))),
];

/** What is wrong with nodes of a swarm, as a manager sees them. */
export async function swarmNodeFaults(
  context: EnvironmentContext,
  names: readonly string[],
): Promise<Finding[]> {
  return unlessUnanswered(context, async () => {
    const sessions = (name: string | undefined) => environmentHost(context, name).session;
    const nodes = await nodesOfAny(sessions, allManagers(context));
    const faults = names.map(async (name): Promise<Finding[]> => {
      const own = nodes.filter((node) => node.name === name);
      const [node] = own;
      const wrong = (id: string, what: string) => [problem(id, `${name} ${what}`, again(context))];
      if (!node)
        return wrong(
          "swarm-removed",
          "is not a node of the swarm: its engine has left, or was removed",
        );
      if (own.length > 1)
        return wrong(
          "swarm-twice",
          "is listed twice in the swarm: its engine has joined a second time",
        );
      return [
        ...(node.state === "ready" ? [] : [await silentFault(context, name)]),
        ...changedFaults(context, node),
      ];
    });
    return (await Promise.all(faults)).flat();
  });
}

/** Why a node does not answer the managers, as far as its engine tells. */
async function silentFault(context: EnvironmentContext, name: string): Promise<Finding> {
  const membership = await swarmMembership(environmentHost(context, name).session);
  if (membership.kind === "left") {
    const what = `${name} is not in a swarm: its engine has left, or lost the data of the swarm`;
    return problem("swarm-left", what, again(context));
  }
  if (membership.kind === "error") {
    return problem(
      "swarm-error",
      `${name} cannot take part in the swarm: ${membership.self.problem}`,
      again(context),
    );
  }
  return warning("swarm-silent", `the engine of ${name} does not answer the managers of the swarm`);
}

/** Manual changes to a node. */
function changedFaults(
  context: EnvironmentContext,
  { name, role, availability, labels }: SwarmNode,
): Finding[] {
  const checks = context.outputs.checks.flatMap((check) =>
    check.kind === "swarmNodes" ? [check] : [],
  );
  const roles = checks.flatMap(({ expect }) => expect[name] ?? []);
  const missing = checks.flatMap((check) => missingLabels(check.labels?.[name], labels));
  const fix = again(context);
  return [
    ...(availability === "active"
      ? []
      : [
          problem(
            "swarm-availability",
            `${name} is set to ${availability}, so it takes no tasks`,
            fix,
          ),
        ]),
    ...roles
      .filter((wanted) => wanted !== role)
      .map((wanted) =>
        problem(
          "swarm-role",
          `${name} is a ${role}, but the lab expects a ${wanted}: it was changed by hand`,
          fix,
        ),
      ),
    ...missing.map((label) =>
      problem(
        "swarm-label",
        `${name} does not have the label ${label}, which is used to place tasks`,
        fix,
      ),
    ),
  ];
}

/** What is wrong with a service, as a manager sees it. */
export async function serviceFaults(
  context: EnvironmentContext,
  { session }: EnvironmentHost,
  service: string,
  tasks: number,
): Promise<Finding[]> {
  return unlessUnanswered(context, async () => {
    const found = await swarmTasks(session, service);
    const replicas = await swarmReplicas(session, service);
    const names = new Map((await swarmNodes(session)).map(({ id, name }) => [id, name]));
    if (!found)
      return [
        problem(
          "service-missing",
          `the managers have no service ${service}: it was removed`,
          again(context),
        ),
      ];
    return [
      ...(replicas === undefined || replicas === tasks
        ? []
        : [
            problem(
              "service-scale",
              `the service ${service} is set to ${replicas} tasks, but the lab expects ${tasks}: it was scaled by hand`,
              again(context),
            ),
          ]),
      ...found
        .filter(({ state }) => state !== "running")
        .map((task) => taskFault(context, service, task, names.get(task.nodeId))),
    ];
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
    return problem("service-image", what, again(context));
  }
  const where = on === undefined ? "" : ` on ${on}`;
  return warning("service-task", `a task of the service ${service}${where} is ${state}: ${why}`);
}
