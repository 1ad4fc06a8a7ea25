import * as z from "zod";
import { errorTail, run } from "../../../components/lib/util/run.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { recordedOwner } from "../../../stacks/settings/renamed.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { LabError } from "../../hosts/errors.ts";
import { BACKEND_TIMEOUT_MS } from "../state/backend.ts";
import { readLocks } from "../state/locks.ts";
import { type OwnHosts, ownHosts } from "../state/ownHosts.ts";
import { configOf, parseStackConfig } from "../state/stackConfig.ts";
import {
  engineHostOf,
  exportOf,
  hostsIn,
  parseExport,
  type Resource,
} from "../state/stackExport.ts";

/** The objects in a state. */
export interface StateObjects {
  /** Ids of containers and networks, names of volumes. */
  readonly ids: ReadonlySet<string>;
  /**
   * The resources that are something on a host: the components around each, its host, and the
   * triggers of a script, which identify what it has made; undefined if secret.
   */
  readonly made: readonly {
    readonly within: readonly string[];
    readonly host: string | undefined;
    readonly triggers: readonly string[] | undefined;
  }[];
  /** The hosts of the last `up`, by name. */
  readonly hosts: Readonly<Record<string, HostAccess>>;
  /**
   * Owner mark of the objects, which differs from the stack's name after a rename; undefined if
   * there are none.
   */
  readonly owner?: string | undefined;
}

/** The inventory of an environment without a state. */
export const NOTHING: StateObjects = { ids: new Set(), made: [], hosts: {} };

/** Returns the JSON output of a `pulumi` command. Throws its error with this advice. */
async function pulumi(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  advice: string,
): Promise<unknown> {
  const options = { cwd: PROJECT, env, timeoutMs: BACKEND_TIMEOUT_MS };
  const text = await run("pulumi", [...args, "--non-interactive"], options).catch((error) => {
    throw new LabError(`pulumi ${args.join(" ")} failed (${advice}):\n${errorTail(error, 3)}`);
  });
  return JSON.parse(text);
}

const Stacks = z.array(z.object({ name: z.string(), updateInProgress: z.boolean().optional() }));

/**
 * The backend's environments, and whether an update of each is in progress. `backend` is its
 * folder, if it has one.
 */
export async function listStacks(
  backend: string | undefined,
  env: NodeJS.ProcessEnv,
): Promise<ReadonlyMap<string, boolean>> {
  const listed = await pulumi(
    ["stack", "ls", "--json"],
    env,
    "is a state damaged? npx lab recover ENVIRONMENT",
  );
  return new Map(
    Stacks.parse(listed).map(({ name, updateInProgress = false }) => {
      const stack = name.slice(name.lastIndexOf("/") + 1);
      // Pulumi does not report this for file backends.
      return [
        stack,
        updateInProgress || (backend !== undefined && readLocks(backend, stack).length > 0),
      ];
    }),
  );
}

/** Reads the objects in the state of an environment; secrets stay encrypted. */
export const readInventory = async (
  environment: string,
  env: NodeJS.ProcessEnv,
): Promise<StateObjects> =>
  parseInventory(
    environment,
    await pulumi(exportOf(environment), env, `npx lab recover ${environment}`),
  );

/** The user's hosts in the settings of an environment: its state has no hosts after a destroy. */
export async function hostsInSettings(
  environment: string,
  env: NodeJS.ProcessEnv,
): Promise<OwnHosts> {
  const file = `stacks/Pulumi.${environment}.yaml`;
  const printed = await pulumi(configOf(environment), env, `see ${file}`);
  try {
    return ownHosts(parseStackConfig(printed).hosts);
  } catch (error) {
    throw new LabError(`the setting hosts in ${file} is wrong:\n  ${(error as Error).message}`);
  }
}

/** Reads the output of `pulumi stack export`. */
export function parseInventory(environment: string, printed: unknown): StateObjects {
  const resources = resourcesOf(environment, printed);
  // A component can be in the state after everything in it was removed.
  const real = resources.filter(({ type }) => /^(docker|command):/.test(type));
  return {
    ids: new Set(real.flatMap(idsOf)),
    made: real.map(madeBy),
    hosts: hostsIn(resources),
    owner: recordedOwner(resources),
  };
}

function resourcesOf(environment: string, printed: unknown): readonly Resource[] {
  try {
    return parseExport(printed)?.resources ?? [];
  } catch (error) {
    if (!(error instanceof z.ZodError)) throw error;
    const wrong = z.prettifyError(error);
    throw new LabError(
      `the state of environment ${environment} is damaged (npx lab recover ${environment}):\n${wrong}`,
    );
  }
}

/** An id of the engine, or of a swarm's managers. */
const PRINTED_ID = /\b(?:[0-9a-f]{64}|[0-9a-z]{25})\b/g;

/**
 * The id of a Docker object, or the ids that a script printed, as `docker run` and
 * `docker network create` do.
 */
export const idsOf = ({ type, id, outputs }: Resource): string[] =>
  type.startsWith("docker:") ? [id ?? ""] : (String(outputs?.stdout ?? "").match(PRINTED_ID) ?? []);

const Triggers = z.array(z.string());

function madeBy(resource: Resource): StateObjects["made"][number] {
  const { urn, outputs } = resource;
  const [, , types = "", name = ""] = urn.split("::");
  return {
    within: types.replaceAll("dockernet:index:", "").split("$"),
    host: name.includes("@") ? name.slice(name.lastIndexOf("@") + 1) : engineHostOf(resource),
    triggers: Triggers.safeParse(outputs?.triggers ?? []).data,
  };
}
