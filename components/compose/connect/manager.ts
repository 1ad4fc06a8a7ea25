import { lockedManagerAdvice } from "../../host/machines/standing.ts";
import type { SwarmMembership } from "../../internal/util/inspected.ts";
import type { SwarmAccess } from "../plan/types.ts";

/** What an engine says about its swarm; undefined if the host cannot be asked yet. */
export type Answer = SwarmMembership | Error | undefined;

export interface HostProblem {
  readonly kind: "no answer" | "no swarm" | "other swarm" | "no manager" | "unwell";
  readonly host?: string;
  readonly message: string;
}

const membershipIn = (answer: Answer): SwarmMembership | undefined =>
  answer instanceof Error ? undefined : answer;

/**
 * Chooses the manager for a project's overlays, and checks that the hosts `members` are in its
 * swarm. Another manager would replace the overlays, so the recorded manager stays until that host
 * says that it is no manager.
 */
export function chooseManager(
  answers: ReadonlyMap<string, Answer>,
  members: readonly (string | undefined)[],
  recorded: SwarmAccess | undefined,
): { readonly swarm: SwarmAccess; readonly problems: readonly HostProblem[] } {
  const names = [...answers.keys()];
  const candidates = [...names.filter((name) => name === recorded?.manager), ...names];
  const found = candidates.find((name) => mayBeManager(answers.get(name)));
  const manager = found ?? candidates[0] ?? "";
  const ofManager = membershipIn(answers.get(manager));

  // A locked manager that runs no service matters only if the other managers lack a quorum.
  const isMissedManager = (name: string): boolean =>
    !ofManager?.Cluster?.ID && membershipIn(answers.get(name))?.LocalNodeState === "locked";
  const problems = names
    .filter((name) => name === manager || members.includes(name) || isMissedManager(name))
    .flatMap((name): HostProblem[] => {
      const problem = memberProblem(
        name,
        answers.get(name),
        manager,
        found ? ofManager : undefined,
      );
      return problem
        ? [{ ...problem, host: name, message: `hosts.${name}: ${problem.message}` }]
        : [];
    });
  if (found === undefined && problems.length === 0)
    problems.push({
      kind: "no manager",
      host: manager,
      message:
        "hosts: no host is a manager of the swarm. Add a manager, which need not run a service",
    });
  return { swarm: { manager, clusterId: ofManager?.Cluster?.ID || recorded?.clusterId }, problems };
}

function mayBeManager(answer: Answer): boolean {
  const { LocalNodeState, ControlAvailable } = membershipIn(answer) ?? {};
  if (LocalNodeState === "active") return ControlAvailable === true;
  return LocalNodeState !== "inactive";
}

function memberProblem(
  name: string,
  answer: Answer,
  manager: string,
  ofManager: SwarmMembership | undefined,
): Omit<HostProblem, "host"> | undefined {
  if (answer === undefined) return undefined;
  if (answer instanceof Error)
    return {
      kind: "no answer",
      message: `cannot ask the engine about its swarm: ${answer.message}`,
    };
  const { LocalNodeState, RemoteManagers, Cluster } = answer;
  if (LocalNodeState === "inactive") {
    const message =
      "the engine is in no swarm, and a network has services on several hosts. " +
      "Make the host a node of a SwarmCluster in dependsOn, or place the services on one host";
    return { kind: "no swarm", message };
  }
  if (LocalNodeState === "locked") return { kind: "unwell", message: lockedManagerAdvice(name) };
  const unwell = (what: string) =>
    ({ kind: "unwell", message: `${what}; docker info says why` }) as const;
  if (LocalNodeState !== "active")
    return unwell(`the engine's state in its swarm is ${LocalNodeState}`);
  if (answer === ofManager)
    return Cluster?.ID ? undefined : unwell("the swarm's managers have no quorum");
  const managerIds = ofManager?.RemoteManagers?.map(({ NodeID }) => NodeID);
  if (!managerIds || RemoteManagers?.some(({ NodeID }) => managerIds.includes(NodeID)))
    return undefined;
  return { kind: "other swarm", message: `the engine is in another swarm than ${manager}` };
}
