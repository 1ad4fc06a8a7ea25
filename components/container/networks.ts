import { setTimeout } from "node:timers/promises";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { perRun } from "../lib/connection.ts";
import { probesOn, progress, reportDrift, reportUnknown } from "../lib/probing.ts";
import { valueIfKnown } from "../lib/valueIfKnown.ts";
import { type Engine, engineOf, type Inspected } from "./engine.ts";
import { type Recorded, recordedContainer, recordedContainers } from "./recorded.ts";

// The provider does not see that a container has lost a network, and can change networks only by replacing the container. So the docker
// command connects it again, before the provider's step, which starts a stopped container and would fail without its network.

interface Connected {
  readonly component: pulumi.Resource;
  /** Name of the resource. */
  readonly name: string;
  readonly inputs: docker.ContainerArgs;
  /** Whether a running container is stopped meanwhile, so that its interface is eth0 again. */
  readonly restarts: boolean;
}

type Place = pulumi.Unwrap<docker.types.input.ContainerNetworksAdvanced>;

/** The provider's default of the input that counts repairs. */
const READ_TIMEOUT_MS = 15_000;
/** Time for a restart, and then for the health check. */
const RESTART_MS = 60_000;

/**
 * Connects a container again to networks that it has lost. The input that this returns makes that an update in the preview and in the
 * history: each repair adds a millisecond to a time limit, which the provider changes in place.
 */
export const keepNetworks = (container: Connected): Partial<docker.ContainerArgs> => ({
  containerReadRefreshTimeoutMilliseconds: readTimeoutMs(container) as Promise<number>,
});

async function readTimeoutMs(container: Connected): Promise<number | undefined> {
  const old = await recordedContainer(container.name, container.component);
  const recorded = old?.containerReadRefreshTimeoutMilliseconds || READ_TIMEOUT_MS;
  const ms = recorded + (old && probesOn() && (await repair(container, old)) ? 1 : 0);
  return ms === READ_TIMEOUT_MS ? undefined : ms;
}

/** Whether the container has lost a network. A preview changes nothing. */
async function repair({ component, inputs, restarts }: Connected, old: Recorded): Promise<boolean> {
  const engine = await engineOf(component);
  if (!engine) return false;
  const drift = await findDrift(engine, inputs, old).catch((error: Error) =>
    reportUnknown(`cannot tell whether containers are still on their networks: ${error.message}`, component),
  );
  if (!drift) return false;
  const { found, lost, missing } = drift;
  const reason = `container ${old.name}: it has lost the network ${lost.map(({ name }) => name).join(", ")}`;
  if (!pulumi.runtime.isDryRun() && missing.length > 0) {
    await reportUnknown(`${reason}, which is gone; pulumi up --refresh creates it again`, component);
    return false;
  }
  await reportDrift(reason, component);
  if (pulumi.runtime.isDryRun()) return true;
  await reconnect(engine, found, lost, restarts).catch((error: Error) => {
    throw new pulumi.ResourceError(`container ${old.name} could not be reconnected: ${error.message}`, component, true);
  });
  return true;
}

/** Each engine is asked for all containers of the state at once, and has its own among them. It is asked again after a script has run. */
const surveys = perRun(
  () => new Map<Engine, { readonly changes: number; readonly all: Promise<readonly Inspected[]> }>(),
);

async function survey(engine: Engine, id: string): Promise<Inspected | undefined> {
  const [last, { changes }] = [surveys().get(engine), progress()];
  const all =
    last?.changes === changes
      ? last.all
      : recordedContainers().then((each) => engine.inspectAll(each.map(({ id }) => id)));
  surveys().set(engine, { changes, all });
  return (await all).find(({ Id }) => Id === id);
}

/** The networks that a container has lost, and the names of those among them that the engine does not have. */
async function findDrift(engine: Engine, inputs: docker.ContainerArgs, old: Recorded) {
  const recorded = placesOf(old);
  // Only to save time: the second call reports its error.
  survey(engine, old.id).catch(() => undefined);
  // In an update these are known once the networks exist.
  const known = await valueIfKnown({ networkMode: inputs.networkMode, networksAdvanced: inputs.networksAdvanced });
  const first = await survey(engine, old.id);
  if (!first || (isRunning(first) && recorded.every(({ name }) => networksOf(first)[name]))) return undefined;

  // It may have been deleted since, with a network that was replaced.
  const found = pulumi.runtime.isDryRun() ? first : await engine.inspect(old.id);
  if (!found) return undefined;
  const listed = await engine.run(["network", "ls", "--no-trunc", "--format", "{{.Name}} {{.ID}} {{.Scope}}"]);
  const networks = listed.split("\n").map((line) => line.split(" "));
  const isListed = (name: string) => networks.some(([each]) => each === name);
  // A worker of a swarm lists a network only while one of its containers is on it.
  const isMissing = (name: string) => !isListed(name) && !networks.some(([, , scope]) => scope === "swarm");
  const isLost = ({ name }: Place) => {
    const id = networksOf(found)[name]?.NetworkID;
    if (id === undefined) return true;
    // A stopped container looks for its network by id, and does not find a new one of the same name.
    const isStale = !isRunning(found) && id !== "" && !networks.some(([, each]) => each === id);
    return isStale && (isListed(name) || isMissing(name));
  };
  const lost = (known ? placesOf(known) : recorded)
    .filter((place) => recorded.some(({ name }) => name === place.name))
    .filter(isLost);
  return lost.length === 0 ? undefined : { found, lost, missing: lost.map(({ name }) => name).filter(isMissing) };
}

const isRunning = ({ State }: Inspected): boolean => ["running", "paused"].includes(State.Status);
const networksOf = ({ NetworkSettings }: Inspected) => NetworkSettings.Networks ?? {};

function placesOf({ networkMode, networksAdvanced }: Pick<Recorded, "networkMode" | "networksAdvanced">): Place[] {
  if (networksAdvanced?.length) return networksAdvanced;
  return networkMode === "bridge" || networkMode === "default" ? [{ name: "bridge" }] : [];
}

async function reconnect(engine: Engine, found: Inspected, lost: readonly Place[], restarts: boolean): Promise<void> {
  const { Id } = found;
  // Not a restart afterwards: each time that its last container leaves an overlay network, an engine may lose a thread.
  const stops = restarts && isRunning(found);
  if (stops) await engine.run(["stop", Id], { timeoutMs: RESTART_MS });
  for (const { name, aliases = [], ipv4Address } of lost) {
    if (networksOf(found)[name]) await engine.run(["network", "disconnect", "--force", "--", name, Id]);
    const options = [...aliases.map((alias) => `--alias=${alias}`), ...(ipv4Address ? [`--ip=${ipv4Address}`] : [])];
    await attach(engine, ["network", "connect", ...options, "--", name, Id]);
  }
  if (!stops) return;
  await attach(engine, ["start", Id]);
  const end = Date.now() + RESTART_MS;
  while ((await engine.inspect(Id))?.State.Health?.Status === "starting" && Date.now() < end) await setTimeout(500);
}

const ATTACH_ATTEMPTS = 3;
/** A manager that rejoins its swarm can remove its copy of the overlay while a container starts on it. */
const TRANSIENT = /attaching to network failed|network [a-z0-9]{25} not found/;

/** Runs a command that attaches a container, and repeats it after a transient error. */
export async function attach(engine: Engine, args: readonly string[]): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await engine.run(args, { timeoutMs: RESTART_MS });
      return;
    } catch (error) {
      // After the cause, `docker start` prints only the container's id.
      const cause = /^Error response from daemon: (.*)/m.exec((error as { stderr?: string }).stderr ?? "")?.[1];
      if (cause === undefined) throw error;
      if (attempt === ATTACH_ATTEMPTS || !TRANSIENT.test(cause)) throw new Error(cause);
    }
  }
}
