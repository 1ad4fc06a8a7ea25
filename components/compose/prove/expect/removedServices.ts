import { shellOn } from "../../../host/access/ask.ts";
import { logWarning } from "../../../internal/pulumi/log.ts";
import { runCommand, type ScriptShell } from "../../../internal/shell/hostShell.ts";
import { readScript } from "../../../internal/shell/scriptText.ts";
import { forTerminal } from "../../../internal/util/controlCharacters.ts";
import { COMPOSE_SERVICE } from "../../../internal/util/dockerNames.ts";
import { MACHINE_LABEL, parseMachineId } from "../../../internal/util/identity.ts";
import type { InspectedContainer } from "../../../internal/util/inspected.ts";
import { inspectObjects } from "../../../internal/util/inspectObjects.ts";
import { abridged } from "../../../internal/util/lists.ts";
import { runOn, sh } from "../../../internal/util/shell.ts";
import { causeOf } from "../../../internal/util/userError.ts";
import type { Outcomes } from "../../release/outcomes.ts";
import { engineOn, type Surroundings } from "../surroundings.ts";
import {
  followsEngine,
  hasOwnAddress,
  type Observed,
  parseSockets,
  portInUse,
  sharedEndpoints,
  sharesAlias,
  type TcpSocket,
} from "./calls.ts";
import { isService } from "./expectations.ts";
import type { Failure } from "./pages.ts";

// Pulumi deletes the containers of a removed or renamed service only after the program has ended,
// so these containers may still serve a page. A step that stopped them earlier would change another
// resource's container. The program watches instead whether the remaining services connect to them.

const SOCKETS = readScript(new URL("sockets.sh", import.meta.url));
const TIMEOUT_MS = 60_000;

interface Running {
  readonly service: string;
  readonly host: string | undefined;
  readonly shell: ScriptShell;
  readonly container: InspectedContainer;
}

/** The sockets of each container whose processes are visible on its host. */
type Reading = ReadonlyMap<Running, readonly TcpSocket[]>;

/**
 * Runs `requestPages`, and adds a failure for each removed service that a remaining service uses
 * meanwhile. Only reads.
 */
export async function watchingRemovedServices(
  surroundings: Surroundings,
  outcomes: Outcomes,
  requestPages: () => Promise<Failure[]>,
): Promise<Failure[]> {
  const unwatched = (error: unknown): Failure[] => [
    {
      what: `cannot tell whether the pages need a service that this update removes: ${causeOf(error)}`,
      advice: ["Fix: run pulumi up again"],
    },
  ];
  const finish = await beginWatch(surroundings, outcomes).catch(
    (error) => () => Promise.reject(error),
  );
  const failures = await requestPages();
  return [...failures, ...(await finish().catch(unwatched))];
}

async function beginWatch(
  surroundings: Surroundings,
  outcomes: Outcomes,
): Promise<() => Promise<Failure[]>> {
  const { component } = surroundings.context;
  const { model } = surroundings.connected.plan.project;
  const { running: dropped, outOfReach } = await findDropped(surroundings);
  const clients = remainingContainers(outcomes).filter((client) =>
    dropped.some((server) => sharedEndpoints(client.container, server.container).length > 0),
  );
  const before = await readSockets([...dropped, ...clients]);

  // Moving or restoring data takes an update without a replica of the database, which must succeed.
  const isJudged = (server: Running): boolean =>
    !isService(model, server.service) &&
    hasOwnAddress(server.container) &&
    before.has(server) &&
    !clients.some((client) => sharesAlias(server.container, client.container));
  const unjudged = dropped.filter((server) => !isJudged(server)).map(({ service }) => service);
  if (unjudged.length + outOfReach.length > 0) {
    const warning =
      `expect: the pages are checked before Pulumi removes ${abridged([...unjudged, ...outOfReach])}. ` +
      "Run pulumi up once more to check the pages without those containers";
    await logWarning(forTerminal(warning), component);
  }

  return async () => {
    const after = await readSockets([...before.keys()]);
    const observed = (each: Running): Observed => ({
      container: each.container,
      before: before.get(each) ?? [],
      after: after.get(each) ?? [],
    });
    const failures = new Map<string, Failure>();
    for (const server of dropped.filter(isJudged)) {
      for (const client of clients.filter(({ container }) => !followsEngine(container))) {
        const port = portInUse(observed(client), observed(server));
        if (port !== undefined)
          failures.set(
            `${client.service} ${server.service}`,
            failureOf(client, server, port, dropped),
          );
      }
    }
    return [...failures.values()];
  };
}

function failureOf(
  { service: client }: Running,
  { service, host }: Running,
  port: number,
  dropped: readonly Running[],
): Failure {
  const names = dropped
    .filter((each) => each.service === service && each.host === host)
    .map(({ container }) => container.Name.slice(1));
  return {
    what: `${client} still connects to ${service}:${port}, which this update would remove`,
    advice: [
      `Fix: point ${client} at a service that stays, or put ${service} back, and run pulumi up`,
      `If ${client} works without ${service}, first run: ${runOn(host, sh`docker stop ${names}`)}`,
    ],
  };
}

/**
 * Finds the running containers in the state whose service has no replica in the plan. `outOfReach`
 * are the services of such containers on hosts that the program can no longer ask.
 */
async function findDropped(surroundings: Surroundings) {
  const { context, connected } = surroundings;
  const running: Running[] = [];
  const outOfReach: string[] = [];
  for (const { id, labels } of context.history.containers.values()) {
    const labelled = (key: string) => labels.find(({ label }) => label === key)?.value;
    const service = labelled(COMPOSE_SERVICE);
    if (!id || !service || connected.plan.services.some(({ name }) => name === service)) continue;
    const host = context.args.hosts && parseMachineId(labelled(MACHINE_LABEL) ?? "").host;
    const shell = await shellOfHost(surroundings, host);
    if (!shell) {
      outOfReach.push(service);
      continue;
    }
    const printed = await inspectObjects((words) => read(shell, words), "container", [id]);
    const [container]: InspectedContainer[] = JSON.parse(printed);
    if (container?.State.Running) running.push({ service, host, shell, container });
  }
  return { running, outOfReach };
}

/** A host that has lost its last service has no Docker provider in this update. */
async function shellOfHost(
  surroundings: Surroundings,
  host: string | undefined,
): Promise<ScriptShell | undefined> {
  const { plan, absentHosts } = surroundings.connected;
  if (absentHosts?.includes(host ?? "")) return undefined;
  if (plan.sites.some((site) => site.host === host))
    return (await engineOn(surroundings, host))?.askingShell;
  const ssh = surroundings.context.args.hosts?.[host ?? ""];
  return ssh && shellOn(ssh);
}

const remainingContainers = (outcomes: Outcomes): Running[] =>
  [...outcomes].flatMap(([service, replicas]) =>
    replicas.flatMap(({ engine, latest: container }) =>
      engine && container?.State.Running
        ? { service, host: undefined, shell: engine.askingShell, container }
        : [],
    ),
  );

async function readSockets(containers: readonly Running[]): Promise<Reading> {
  const readings = containers.map(async (each) => {
    const { Id, State } = each.container;
    const printed = await read(each.shell, ["sh", "-c", SOCKETS, "sh", String(State.Pid), Id]);
    return printed.startsWith("visible") ? [[each, parseSockets(printed)] as const] : [];
  });
  return new Map((await Promise.all(readings)).flat());
}

const read = (shell: ScriptShell, words: readonly string[]): Promise<string> =>
  runCommand(shell, words, { timeoutMs: Math.ceil(TIMEOUT_MS * (shell.slowness ?? 1)) });
