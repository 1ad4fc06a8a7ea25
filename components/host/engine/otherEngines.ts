import { isDeepStrictEqual } from "node:util";
import type * as pulumi from "@pulumi/pulumi";
import { isLab } from "../../internal/pulumi/commandLines.ts";
import { perRun, refusal } from "../../internal/pulumi/sdk.ts";
import { providerShell, SETTINGS } from "../../internal/shell/providerShell.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { REMOTE_ENGINE } from "../../internal/state/records/vm.ts";
import { DOCKER_PROVIDER, type StoredResource } from "../../internal/state/resource.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { cached } from "../../internal/util/objects.ts";
import { typesIn } from "../../internal/util/urn.ts";
import { holderOf } from "../access/vm.ts";
import { Engine } from "./engine.ts";
import { sessionOfProvider } from "./engineSession.ts";
import { engineHostOf, providerEnvironment } from "./engineShell.ts";

// If a resource gets another Docker provider, Pulumi keeps the resource, and from then on looks for
// its object on the other engine. A program cannot read which provider a resource has in the state.
// So if an object is not on its engine, the other engines of the state are asked.

/** A Docker object that the state records. */
export interface RecordedObject {
  readonly component: pulumi.Resource;
  /** The engine of the component's present provider. */
  readonly engine: Engine | undefined;
  /** Such as `the container web`. */
  readonly what: string;
  isOn(engine: Engine): Promise<boolean>;
}

interface RecordedEngine {
  readonly engine: Engine;
  readonly isOfRemoteEngine: boolean;
}

/**
 * Throws if the object is on another engine than its component's. Returns that engine instead if
 * the object moves between two `RemoteEngine`s, whose options make Pulumi replace the object.
 */
export async function refuseOtherEngine(object: RecordedObject): Promise<Engine | undefined> {
  const { component, engine, what } = object;
  // The labs' objects move with a label, and `EngineIdentity` guards their local engine.
  if (!engine || isLab()) return undefined;
  const others = await otherEnginesOf(component, engine);
  if (others.length === 0) return undefined;
  const host = engineHostOf(component);
  if (host && (await holderOf(host)?.identity)?.isNew) return undefined;
  // A workstation may have no engine at all. A silent host is reported by the drift probes.
  const isHere = await object.isOn(engine).catch(() => undefined);
  if (isHere || (host && isHere === undefined)) return undefined;

  const ask = (other: RecordedEngine) => object.isOn(other.engine).catch((error: Error) => error);
  const answers = await Promise.all(others.map(ask));
  const former = others[answers.indexOf(true)];
  if (former?.isOfRemoteEngine && host) return former.engine;
  if (former) throw wrongEngineRefusal(object, former.engine);

  const failure = answers.find((answer) => answer instanceof Error);
  const silent = failure && others[answers.indexOf(failure)];
  if (!silent || host || isHere === undefined) return undefined;
  const problem =
    `${what} is not on ${nameOfEngine(engine)}, and ${nameOfEngine(silent.engine)} cannot tell ` +
    `whether ${what} is there: ${failure.message}\nStart that engine. If the resource has lost its host or its options, give them back`;
  throw refusal(forTerminal(problem), component);
}

export function wrongEngineRefusal(
  { component, engine, what }: Omit<RecordedObject, "isOn">,
  former: Engine,
): Error {
  const problem =
    `${what} is on ${nameOfEngine(former)}, but the program now has ${what} on ${nameOfEngine(engine)}.\n` +
    "Give the resource its former host or options back. " +
    "To start anew on the other engine, without the data, give the resource another name";
  return refusal(forTerminal(problem), component);
}

function nameOfEngine(engine: Engine | undefined): string {
  const { sshHost, isRemote, environment = {} } = engine?.shell ?? {};
  const endpoint = sshHost ?? (environment.DOCKER_CONTEXT || environment.DOCKER_HOST);
  if (isRemote) return `the engine at ${endpoint}`;
  return endpoint ? `this machine's engine (${endpoint})` : "this machine's engine";
}

async function otherEnginesOf(component: pulumi.Resource, own: Engine): Promise<RecordedEngine[]> {
  const providers = (await recordedState()).filter(({ type }) => type === DOCKER_PROVIDER);
  const recorded = providers.map((provider) => recordedEngineOf(provider, component));
  const routeOf = ({ shell }: Engine) => [shell.interpreter, shell.environment];
  return (await Promise.all(recorded)).filter(
    ({ engine }) => !isDeepStrictEqual(routeOf(engine), routeOf(own)),
  );
}

const engines = perRun(() => new Map<string, Promise<RecordedEngine>>());

/** Returns the engine that a Docker provider of the state has reached. */
export const recordedEngineOf = (
  provider: StoredResource,
  component?: pulumi.Resource,
): Promise<RecordedEngine> =>
  cached(engines(), provider.urn, () => engineOfProvider(component, provider));

async function engineOfProvider(
  component: pulumi.Resource | undefined,
  { urn, outputs = {} }: StoredResource,
): Promise<RecordedEngine> {
  const asText = (value: unknown) => (Array.isArray(value) ? JSON.stringify(value) : value);
  const settings = Object.keys(SETTINGS).map((name) => [name, asText(outputs[name])]);
  const environment = await providerEnvironment(component);
  const shell = { ...providerShell(Object.fromEntries(settings), environment), isSecret: false };
  return {
    engine: new Engine(shell, environment, await sessionOfProvider(shell, undefined, environment)),
    isOfRemoteEngine: typesIn(urn).at(-2) === REMOTE_ENGINE,
  };
}
