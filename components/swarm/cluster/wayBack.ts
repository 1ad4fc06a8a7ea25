import { lockedManagerAdvice, type Standing } from "../../host/machines/standing.ts";

// Decides whether a first manager on a new machine joins the former swarm, or founds a new swarm.
// The workers follow the first manager, so a second swarm would empty a healthy swarm.

/** A node that the state records on its present machine. */
export interface Survivor {
  readonly nodeName: string;
  readonly wasManager: boolean;
  readonly recordedClusterId: string | undefined;
  readonly standing: Standing | Error;
  /** For a worker: the addresses of undeclared managers that may still be listening. */
  readonly strangeManagers?: readonly string[];
}

export type WayBack<S extends Survivor> =
  | { readonly kind: "found" }
  | { readonly kind: "join"; readonly through: S }
  | { readonly kind: "refuse"; readonly reason: string };

interface Advice {
  readonly firstName: string;
  /** Returns the instruction that makes the stack forget hosts, such as `run: COMMAND`. */
  readonly recover: (hosts: readonly string[]) => string;
  /** The managers that the state records, and so can forget. */
  readonly managerNames: readonly string[];
}

export function chooseWayBack<S extends Survivor>(
  survivors: readonly S[],
  { firstName, recover, managerNames }: Advice,
): WayBack<S> {
  const through = survivors.find(
    ({ standing, recordedClusterId }) =>
      !(standing instanceof Error) &&
      standing.clusterId !== undefined &&
      standing.clusterId === recordedClusterId,
  );
  if (through) return { kind: "join", through };

  const refuse = (...lines: string[]): WayBack<S> => {
    const fact = `${firstName} is a new machine, and makes no new swarm while the former swarm may live:`;
    return { kind: "refuse", reason: [fact, ...lines].join("\n") };
  };
  const doubts = survivors.flatMap((each) => doubtAbout(each) ?? []);
  if (doubts.length > 0) {
    const answering = survivors.filter(({ standing }) => !(standing instanceof Error));
    const others = managerNames.filter((name) => !answering.some((each) => each.nodeName === name));
    const ifLost = others.length > 0 ? `. If they are lost for good, ${recover(others)}` : "";
    return refuse(...doubts, `Start the managers${ifLost}`);
  }
  const follower = survivors.find(({ strangeManagers = [] }) => strangeManagers.length > 0);
  if (follower)
    return refuse(
      `  ${follower.nodeName} still has a manager at ${follower.strangeManagers?.join(", ")}`,
      `To keep the swarm, list that manager in nodes until ${firstName} has joined. ` +
        "To give the swarm up, run on that manager: docker swarm leave --force",
    );
  // A person may have promoted a worker, which then has the only copy of the swarm's data.
  const silentWorkers = survivors.flatMap(({ nodeName, standing }) =>
    standing instanceof Error ? { nodeName, cause: standing.message } : [],
  );
  if (silentWorkers.length === 0) return { kind: "found" };
  const silentNames = silentWorkers.map(({ nodeName }) => nodeName);
  return refuse(
    ...silentWorkers.map(
      ({ nodeName, cause }) => `  the worker ${nodeName} cannot be asked: ${cause}`,
    ),
    `Start the workers and their Docker engines. If they are lost for good, ${recover(silentNames)}`,
  );
}

function doubtAbout({ nodeName, wasManager, standing }: Survivor): string | undefined {
  if (standing instanceof Error)
    return wasManager
      ? `  the manager ${nodeName} cannot be asked: ${standing.message}`
      : undefined;
  // A manager with a quorum in another swarm has left the recorded swarm.
  if (standing.state === "inactive" || standing.clusterId !== undefined) return undefined;
  if (standing.state === "locked") return `  ${lockedManagerAdvice(nodeName)}`;
  if (standing.isManager) return `  the manager ${nodeName} has no quorum`;
  if (!wasManager || standing.state === "active") return undefined;
  return `  the manager ${nodeName} has the state ${standing.state}; docker info says why`;
}
