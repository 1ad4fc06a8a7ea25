import { isDeepStrictEqual } from "node:util";
import { errorTail } from "../../../components/internal/index.ts";
import { vmName } from "../../../stacks/environment/unlabelled.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { backendFolder } from "../../../toolchain/fileBackend.ts";
import { failWith, LabError } from "../../hosts/errors.ts";
import type { HostSession } from "../../hosts/session.ts";
import { engineAnswers } from "../../hosts/sessions.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { environmentOwnerMark, identityOf } from "../../verify/declared/ours.ts";
import { backendUrl } from "../state/backend.ts";
import { passGateOf } from "../state/locks.ts";
import { hostsOfSettings } from "../state/logins.ts";
import { checkoutFix } from "../state/lost.ts";
import type { OwnHosts } from "../state/ownHosts.ts";
import { SWEPT_KINDS } from "./kinds.ts";
import { type HostSearch, keyFiles, searchHost } from "./look.ts";
import {
  ownershipEvidence,
  owningEnvironmentOf,
  removalBlocker,
  type SweptObject,
  unrecordedObjects,
} from "./ours.ts";
import {
  hostsInSettings,
  listStacks,
  NO_STATE_OBJECTS,
  readInventory,
  type StateObjects,
} from "./state.ts";

/** An orphan: an object that an environment created, but that no Pulumi state records. */
export interface Leftover extends SweptObject {
  readonly environment: string;
  readonly on: HostSession;
  /** Text for the user that says which labels or owner mark identify the orphan's environment. */
  readonly ours: string;
  /** Text for the user that says why the object counts as an orphan. */
  readonly unneeded: string;
  /** The reason why the orphan cannot be removed; undefined if the orphan can be removed. */
  readonly stays: string | undefined;
}

/** The result of a search for orphans, including the places that could not be searched. */
export interface OrphanSurvey {
  readonly leftovers: readonly Leftover[];
  /** Environments that are skipped because their objects may be in use. */
  readonly alone: readonly {
    readonly environment: string;
    readonly objects: number;
    readonly why: string;
  }[];
  /**
   * Warnings to show before removing the objects of an environment that has no state in the current
   * backend.
   */
  readonly warnings: readonly string[];
  /** Messages about the hosts and objects that could not be inspected, each with the reason. */
  readonly unseen: readonly string[];
}

/**
 * Selects the environments to search for orphans. If `environment` is set, only that environment is
 * searched. Otherwise every environment with a Pulumi state in the backend is searched, and if
 * `all` is true, so are environments that have left objects behind but have no state.
 */
export interface OrphanSearchScope {
  readonly environment?: string | undefined;
  readonly all?: boolean | undefined;
}

interface SweptHost {
  readonly host: string | undefined;
  readonly on: HostSession;
}

async function isOnlyOnHosts(
  { environment }: OrphanSearchScope,
  env: NodeJS.ProcessEnv,
): Promise<boolean> {
  if (environment === undefined || hostsOfSettings(environment).length === 0) return false;
  const { made } = await readInventory(environment, env);
  return !made.some(({ within }) => within.includes("EngineIdentity"));
}

/**
 * Finds the orphans of environments on all of their hosts, without changing anything. Throws a
 * LabError if the named environment is being updated, if a state cannot be read, or if the search
 * needs the workstation's engine and that engine does not respond.
 */
export async function surveyOrphans(
  scope: OrphanSearchScope,
  env: NodeJS.ProcessEnv = {},
): Promise<OrphanSurvey> {
  const hasEngine = await engineAnswers();
  if (!hasEngine && !(await isOnlyOnHosts(scope, env))) {
    throw new LabError(
      "no Docker engine answers here, " +
        "so only an environment on your own hosts can be swept, by its name",
    );
  }
  const here: SweptHost = { host: undefined, on: hostSessions()(undefined) };
  const url = await backendUrl(env);
  const backend = backendFolder(url);
  const [stacks, look] = await Promise.all([
    listStacks(env),
    hasEngine ? lookHere(here.on) : { found: [], unseen: [] },
  ]);
  const found = [...look.found, ...keyFiles()];
  const named = scope.environment !== undefined;
  const names = new Set(
    named ? [scope.environment] : [...stacks.keys(), ...found.map(owningEnvironmentOf)],
  );

  let leftovers: Omit<Leftover, "stays">[] = [];
  const alone: OrphanSurvey["alone"][number][] = [];
  const warnings: string[] = [];
  const unseen = look.unseen.map((what) => `this host: ${what}`);
  for (const environment of [...names].sort()) {
    if (environment === undefined) continue;
    const objects = unrecordedObjects(found, environment, NO_STATE_OBJECTS).length;
    const leave = (why: string) => objects > 0 && alone.push({ environment, objects, why });
    const refuse = (problem: string) => {
      if (named) throw new LabError(problem);
      leave(problem);
    };
    const locked = stacks.has(environment) ? await lockProblem(environment, url, env) : undefined;
    if (locked !== undefined) {
      refuse(locked);
      continue;
    }
    const [known, own] = stacks.has(environment)
      ? await Promise.all([readInventory(environment, env), hostsInSettings(environment, env)])
      : [];
    const isStateless = known === undefined || isEmpty(known);
    // After a `pulumi login` to another backend, the environment's state may still be in this
    // checkout's file backend. The environment's objects are then in use, and are not orphans.
    const inCheckout = isStateless ? checkoutFix(backend, environment, []) : undefined;
    if (inCheckout !== undefined) {
      refuse(`environment ${environment} has no state in this backend: ${inCheckout}`);
      continue;
    }
    const mayHaveObjects = objects > 0 || Object.keys(own?.hosts ?? {}).length > 0;
    if (mayHaveObjects && known?.owner !== environmentOwnerMark(environment)) {
      const newName = await renamedTo(environment, stacks.keys(), env);
      if (newName !== undefined) {
        refuse(`the stack ${environment} was renamed to ${newName}, and its objects are in use`);
        continue;
      }
    }
    if (!named && !scope.all && isStateless) {
      leave(
        `${known ? "its state here is empty" : "it has no state here"}, ` +
          `and another checkout or user may have one`,
      );
      continue;
    }
    if (known === undefined && objects > 0) warnings.push(statelessWarning(environment));
    const unneeded = known
      ? `not in the state of ${environment}`
      : `${environment} has no state here`;
    const collectOrphans = (candidates: readonly SweptObject[], on: HostSession) => {
      for (const each of unrecordedObjects(candidates, environment, known ?? NO_STATE_OBJECTS)) {
        leftovers.push({ ...each, environment, on, ours: ownershipEvidence(each), unneeded });
      }
    };
    collectOrphans(found, here.on);
    unseen.push(...(own?.unseen ?? []));
    const isMachine = (host: string) =>
      found.some(
        (each) =>
          each.kind === "virtual machine" &&
          owningEnvironmentOf(each) === environment &&
          each.name === vmName(identityOf(environment), host) &&
          !leftovers.some(({ id }) => id === each.id),
      );
    const otherHosts =
      known && own ? await otherHostsOf(known, own, here.on, isMachine, leftovers) : [];
    for (const { host, on } of otherHosts) {
      try {
        const there = await searchHost(on, host);
        collectOrphans(there.found, on);
        unseen.push(...there.unseen.map((what) => `${host}: ${what}`));
      } catch (error) {
        unseen.push(`${host}: ${errorTail(error, 1)}`);
      }
    }
    const isSwept = (each: Pick<Leftover, "environment">) => each.environment === environment;
    const overtaken =
      known && leftovers.some(isSwept) && (await runSince(environment, known, url, env));
    if (overtaken) {
      leftovers = leftovers.filter((each) => !isSwept(each));
      refuse(overtaken);
    }
  }
  const sorted = leftovers
    .map((each) => ({ ...each, stays: removalBlocker(each, leftovers) }))
    .sort((a, b) => SWEPT_KINDS.indexOf(a.kind) - SWEPT_KINDS.indexOf(b.kind));
  return { leftovers: sorted, alone, warnings, unseen };
}

/** Says why a lock forbids a sweep. The objects of a dead run are for `lab recover`. */
async function lockProblem(
  environment: string,
  backend: string,
  env: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  try {
    const { stale } = await passGateOf(environment, backend, env);
    if (stale.length === 0) return undefined;
    return `an update of environment ${environment} died and left its lock: npx lab recover ${environment}`;
  } catch (error) {
    if (error instanceof LabError) return error.message;
    throw error;
  }
}

/** An update that has begun during the search has objects that the state `known` lacks. */
async function runSince(
  environment: string,
  known: StateObjects,
  backend: string,
  env: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  const locked = await lockProblem(environment, backend, env);
  if (locked !== undefined) return locked;
  if (isDeepStrictEqual(await readInventory(environment, env), known)) return undefined;
  return `environment ${environment} was updated during the search; search again`;
}

/**
 * Returns the new name of a renamed stack, by finding the stack whose objects still carry the owner
 * mark of `environment`. Returns undefined if no stack does.
 */
async function renamedTo(
  environment: string,
  stacks: Iterable<string>,
  env: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  for (const stack of stacks) {
    if (
      stack !== environment &&
      (await readInventory(stack, env)).owner === environmentOwnerMark(environment)
    )
      return stack;
  }
  return undefined;
}

const lookHere = (here: HostSession): Promise<HostSearch> =>
  searchHost(here, undefined).catch(
    failWith("this host could not be inspected, so nothing can be swept: ", 1),
  );

export const findLeftovers = async (
  environment: string,
  env: NodeJS.ProcessEnv = {},
): Promise<readonly Leftover[]> => (await surveyOrphans({ environment }, env)).leftovers;

const statelessWarning = (environment: string): string =>
  `environment ${environment} has no state here: another checkout or user may have one, ` +
  `npx lab recover ${environment} restores one that was lost; ` +
  "the hosts of its settings were not inspected";

const isEmpty = ({ ids, made }: StateObjects): boolean => ids.size === 0 && made.length === 0;

/**
 * Returns the hosts of an environment to search, apart from the workstation. A practice node that
 * is missing or is itself an orphan is left out, because the objects inside a node are removed
 * along with the node.
 */
async function otherHostsOf(
  known: StateObjects,
  own: OwnHosts,
  here: HostSession,
  isMachine: (host: string) => boolean,
  leftovers: readonly SweptObject[],
): Promise<SweptHost[]> {
  const others = Object.entries(known.hosts).filter(([name]) => !(name in own.hosts));
  const containers = others.length > 0 ? [...(await here.containers()).values()] : [];
  const isContainer = ({ address }: HostAccess) =>
    containers.some(
      ({ id, running, addresses }) =>
        running &&
        Object.values(addresses).includes(address) &&
        !leftovers.some((each) => each.id === id),
    );
  const nodes = others.filter(([name, access]) => isContainer(access) || isMachine(name));
  const hosts = { ...Object.fromEntries(nodes), ...own.hosts };
  const all = hostSessions(hosts);
  return Object.keys(hosts).map((host) => ({ host, on: all(host) }));
}
