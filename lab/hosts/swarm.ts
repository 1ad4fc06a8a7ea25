import * as z from "zod";
import { failureTolerance } from "../../components/etcd/index.ts";
import { errorTail, inspectObjects, unlessGone } from "../../components/internal/index.ts";
import { ProbeError } from "./probeError.ts";
import { readJson } from "./readJson.ts";
import type { HostSession, HostSessions } from "./session.ts";
import { inspectAsJson } from "./sessions.ts";

export interface SwarmNode {
  readonly id: string;
  /**
   * The environment's name for the swarm node's host, taken from the label `dockernet.host`. Falls
   * back to the node's hostname.
   */
  readonly name: string;
  readonly role: string;
  /** The swarm node's state, such as `ready` or `down`. */
  readonly state: string;
  /** The swarm node's availability for tasks: `active`, `pause` or `drain`. */
  readonly availability: string;
  /**
   * For a swarm manager, `reachable` if the other managers can reach the node. Undefined for a
   * worker.
   */
  readonly reachability: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
}

/** The role of each swarm node, keyed by the name of the node's host. */
export type SwarmRoles = Readonly<Record<string, "manager" | "worker">>;

const Node = z.object({
  ID: z.string(),
  Spec: z.object({
    Labels: z.record(z.string(), z.string()).nullish(),
    Role: z.string(),
    Availability: z.string(),
  }),
  Description: z.object({ Hostname: z.string() }),
  Status: z.object({ State: z.string() }),
  ManagerStatus: z.object({ Reachability: z.string().default("") }).nullish(),
});

/**
 * Lists the nodes of a swarm by querying the manager on a host. Throws a ProbeError if the host is
 * not a swarm manager or if the managers have no quorum.
 */
export async function swarmNodes(session: HostSession): Promise<SwarmNode[]> {
  const listed = await session.run(["docker", "node", "ls", "--quiet"]).catch(failAsManager);
  const ids = listed.match(/\w+/g) ?? [];
  const described = await inspectObjects(session.run, "node", ids).catch(failAsManager);
  return readJson(z.array(Node), described, "docker node inspect").map(
    ({ ID, Spec, Description, Status, ManagerStatus }) => ({
      id: ID,
      name: Spec.Labels?.["dockernet.host"] ?? Description.Hostname,
      role: Spec.Role,
      state: Status.State,
      availability: Spec.Availability,
      reachability: ManagerStatus?.Reachability,
      labels: Spec.Labels ?? {},
    }),
  );
}

const Self = z.object({
  LocalNodeState: z.string(),
  NodeID: z.string().default(""),
  NodeAddr: z.string().default(""),
  Error: z.string().default(""),
  ControlAvailable: z.boolean().default(false),
  RemoteManagers: z.array(z.object({ Addr: z.string() })).nullish(),
  Cluster: z.object({ ID: z.string() }).nullish(),
});

/**
 * The timeout for reading an engine's swarm state. When a swarm has just lost its leader, the
 * engine waits 20 seconds for a new leader before responding.
 */
const SELF_MS = 30_000;

/** An engine's swarm membership, as the engine itself reports it in `docker info`. */
export interface SwarmSelf {
  /**
   * The engine's swarm state: `active`, `inactive` if the engine is not in a swarm, `pending` while
   * the engine cannot reach a manager, or `locked` or `error` if the engine cannot participate.
   */
  readonly state: string;
  /** The engine's node ID in the swarm, or empty if the engine is not in a swarm. */
  readonly nodeId: string;
  /** The address that the engine advertises. A locked engine knows this address, but not its ID. */
  readonly address: string;
  /**
   * The error that stops the engine from participating in the swarm, or empty if there is no error.
   */
  readonly problem: string;
  /** True if the engine is a swarm manager, even if the managers have no quorum. */
  readonly isManager: boolean;
  /**
   * The manager addresses that the engine last knew. The list is available even if the managers
   * have no quorum.
   */
  readonly managers: readonly string[];
}

/** Reads an engine's own view of its swarm membership. Returns undefined if the engine is down. */
export async function swarmSelf(session: HostSession): Promise<SwarmSelf | undefined> {
  const command = ["docker", "info", "--format", "{{json .Swarm}}"];
  const printed = await session.run(command, SELF_MS).catch(() => undefined);
  if (printed === undefined) return undefined;
  const self = readJson(Self, printed, "docker info");
  // Recent versions of `docker info` exit successfully even if the engine does not respond, and
  // then report an empty swarm state.
  if (self.LocalNodeState === "") return undefined;
  const managers = (self.RemoteManagers ?? []).flatMap(
    ({ Addr }) => /^([\w.:[\]-]+):\d+$/.exec(Addr)?.[1] ?? [],
  );
  return {
    state: self.LocalNodeState,
    nodeId: self.NodeID,
    address: self.NodeAddr,
    problem: self.Error,
    isManager: self.ControlAvailable,
    managers,
  };
}

/**
 * Returns an engine's role in its swarm, or undefined if the engine is not an active swarm member.
 */
export async function swarmRole(session: HostSession): Promise<"manager" | "worker" | undefined> {
  const self = await swarmSelf(session);
  if (self?.state !== "active") return undefined;
  return self.isManager ? "manager" : "worker";
}

/**
 * Returns the host names of a swarm's managers, starting with `on`, the manager to query first.
 */
export const managersOf = ({
  on,
  expect,
}: {
  readonly on: string;
  readonly expect: SwarmRoles;
}): string[] => [
  ...new Set([on, ...Object.keys(expect).filter((name) => expect[name] === "manager")]),
];

/**
 * Queries all given managers and returns the swarm's nodes from the first manager in the list that
 * succeeds. Throws a ProbeError if every manager fails.
 */
export async function nodesOfAny(
  sessions: HostSessions,
  managers: readonly string[],
): Promise<SwarmNode[]> {
  const answers = await Promise.allSettled(managers.map((name) => swarmNodes(sessions(name))));
  const known = answers.find((answer) => answer.status === "fulfilled");
  if (known) return known.value;
  const problems = answers
    .filter((answer) => answer.status === "rejected")
    .map(({ reason }) => reason);
  const unexpected = problems.find((each) => !(each instanceof ProbeError));
  if (unexpected) throw unexpected;
  if (!problems.some((each) => each instanceof QuorumError)) throw problems[0];
  const size = managers.length;
  const present = managers.filter((_, index) => problems[index] instanceof QuorumError);
  throw new QuorumError(
    `the managers of the swarm have no quorum: ${present.length} of ${size} respond ` +
      `(${present.join(", ")}), ${size - failureTolerance(size)} required`,
  );
}

/** Thrown when a swarm manager responds but the managers have no quorum. */
export class QuorumError extends ProbeError {}

export interface SwarmTask {
  readonly nodeId: string;
  /**
   * The swarm task's state, such as `pending`, `starting` or `running`. A task with a health check
   * is `running` only once the task is healthy.
   */
  readonly state: string;
  /**
   * The swarm task's error, or the error of the task that it replaces, or else the task's status
   * message. Explains why a task is not running.
   */
  readonly problem: string;
}

const Task = z.object({
  NodeID: z.string().default(""),
  /** The task's replica number in a replicated service, or 0 in a global service. */
  Slot: z.int().default(0),
  CreatedAt: z.string().default(""),
  DesiredState: z.string(),
  Status: z.object({
    State: z.string(),
    Err: z.string().default(""),
    Message: z.string().default(""),
  }),
});

type Task = z.infer<typeof Task>;

const Service = z.object({
  Spec: z.object({ Mode: z.object({ Replicated: z.object({ Replicas: z.int() }).optional() }) }),
});

async function serviceOf(
  session: HostSession,
  name: string,
): Promise<z.infer<typeof Service> | undefined> {
  const described = await inspectObjects(session.run, "service", [name]).catch(failAsManager);
  return readJson(z.array(Service), described, "docker service inspect")[0];
}

/**
 * Returns the tasks of a swarm service that should be running, plus failed tasks that have not been
 * replaced yet. Returns undefined if the service does not exist.
 */
export async function swarmTasks(
  session: HostSession,
  service: string,
): Promise<SwarmTask[] | undefined> {
  if (!(await serviceOf(session, service))) return undefined;
  const listing = session.run(["docker", "service", "ps", "--quiet", "--no-trunc", service]);
  const listed = await unlessGone("service", listing).catch(failAsManager);
  if (listed === undefined) return undefined;
  // Managers can delete the old tasks of a failing service at any moment, so use an inspection that
  // tolerates listed tasks that no longer exist.
  const printed = await inspectAsJson(
    "the manager",
    session.run,
    "task",
    listed.match(/\w+/g) ?? [],
  );
  const all = readJson(z.array(Task), printed, "docker inspect --type task");
  const ended = all
    .filter((task) => !isWanted(task))
    .sort((a, b) => (a.CreatedAt < b.CreatedAt ? 1 : -1));
  const wanted = all.filter(isWanted);
  const failed = ended.filter(
    (task) =>
      isFailed(task) && [...wanted, ...ended].find((each) => isSameSlot(each, task)) === task,
  );
  return [...wanted, ...failed].map((task) => ({
    nodeId: task.NodeID,
    state: task.Status.State,
    problem: task.Status.Err || previousTaskError(task, ended) || task.Status.Message,
  }));
}

/**
 * True if the swarm wants the task to run. The desired state `ready` also counts, because the
 * replacement of a failed task has that state during the restart delay.
 */
const isWanted = ({ DesiredState }: Task): boolean =>
  DesiredState === "running" || DesiredState === "ready";

/**
 * Returns the error of the failed task that `task` replaces, or an empty string if `task` is
 * running or has no failed predecessor. `ended` must be sorted newest first.
 */
function previousTaskError(task: Task, ended: readonly Task[]): string {
  if (task.Status.State === "running") return "";
  const problem = ended.find((each) => isSameSlot(each, task))?.Status.Err;
  return problem ? `previous task: ${problem}` : "";
}

const isFailed = ({ Status }: Task): boolean =>
  Status.State === "failed" || Status.State === "rejected";

const isSameSlot = (one: Task, other: Task): boolean =>
  one.Slot === other.Slot && (one.Slot !== 0 || one.NodeID === other.NodeID);

/**
 * Returns the desired number of replicas of a swarm service, or undefined if the service is global
 * or does not exist.
 */
export async function swarmReplicas(
  session: HostSession,
  service: string,
): Promise<number | undefined> {
  return (await serviceOf(session, service))?.Spec.Mode.Replicated?.Replicas;
}

/** Throws the failure of a swarm manager's command as a ProbeError that names the cause. */
function failAsManager(error: unknown): never {
  const text = errorTail(error);
  if (/not a swarm manager/i.test(text)) throw new ProbeError("the engine is not a swarm manager");
  if (/does not have a leader|deadline exceeded/i.test(text))
    throw new QuorumError("the managers of the swarm have no quorum");
  throw new ProbeError(`the manager does not answer: ${errorTail(error, 1)}`);
}

/**
 * Returns the expected labels that a swarm node lacks or has with a different value, each as
 * `KEY=VALUE`.
 */
export const missingLabels = (
  expected: SwarmNode["labels"] = {},
  labels: SwarmNode["labels"] = {},
): string[] =>
  Object.entries(expected)
    .filter(([key, value]) => labels[key] !== value)
    .map(([key, value]) => `${key}=${value}`);

/** Matches the error that an engine reports when an image is not present and cannot be pulled. */
export const NO_IMAGE = /no such image/i;
