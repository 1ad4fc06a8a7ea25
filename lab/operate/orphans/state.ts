import * as z from "zod";
import { hostNameOf, type StoredResource, typesIn } from "../../../components/internal/index.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { recordedOwner } from "../../../stacks/settings/renamed.ts";
import { LabError } from "../../hosts/errors.ts";
import { askBackend, stackNames } from "../state/backend.ts";
import { type OwnHosts, ownHosts } from "../state/ownHosts.ts";
import { parseStackConfig, stackConfigArguments } from "../state/stackConfig.ts";
import { engineHostOf, hostsIn, parseExport, stackExportArguments } from "../state/stackExport.ts";

export interface StateObjects {
  /** The ids of the recorded containers and networks, and the names of the recorded volumes. */
  readonly ids: ReadonlySet<string>;
  /**
   * One entry for each Pulumi resource that stands for an object on a host. `within` lists the
   * types of the resource and its parent components. `triggers` is a command resource's input of
   * that name, which identifies the object that the command created; undefined if the input is
   * secret.
   */
  readonly made: readonly {
    readonly within: readonly string[];
    readonly host: string | undefined;
    readonly triggers: readonly string[] | undefined;
  }[];
  /** The hosts that the previous update recorded, by name. */
  readonly hosts: Readonly<Record<string, HostAccess>>;
  /**
   * The owner mark on the recorded objects; undefined if the state has no objects. After a stack is
   * renamed, the mark still has the old name.
   */
  readonly owner?: string | undefined;
}

export const NO_STATE_OBJECTS: StateObjects = { ids: new Set(), made: [], hosts: {} };

const pulumi = (args: readonly string[], env: NodeJS.ProcessEnv, advice: string) =>
  askBackend(args, env, `pulumi ${args.join(" ")} failed (${advice})`);

/** Returns the environments in the Pulumi backend. */
export async function listStacks(env: NodeJS.ProcessEnv): Promise<ReadonlySet<string>> {
  const advice = "is a state damaged? npx lab recover ENVIRONMENT";
  const names = await stackNames(env, `pulumi stack ls --json failed (${advice})`);
  return new Set(names.map((name) => name.slice(name.lastIndexOf("/") + 1)));
}

/** Reads the objects in the state of an environment; secrets stay encrypted. */
export const readInventory = async (
  environment: string,
  env: NodeJS.ProcessEnv,
): Promise<StateObjects> =>
  parseInventory(
    environment,
    await pulumi(stackExportArguments(environment), env, `npx lab recover ${environment}`),
  );

/**
 * Reads the user's own hosts from an environment's settings. The settings are needed because the
 * Pulumi state no longer lists any hosts after a destroy.
 */
export async function hostsInSettings(
  environment: string,
  env: NodeJS.ProcessEnv,
): Promise<OwnHosts> {
  const file = `stacks/Pulumi.${environment}.yaml`;
  const printed = await pulumi(stackConfigArguments(environment), env, `see ${file}`);
  try {
    return ownHosts(parseStackConfig(printed).hosts);
  } catch (error) {
    throw new LabError(`the setting hosts in ${file} is wrong:\n  ${(error as Error).message}`);
  }
}

/** Extracts the recorded objects from the output of `pulumi stack export`. */
export function parseInventory(environment: string, printed: unknown): StateObjects {
  const resources = resourcesOf(environment, printed);
  // Only the resources of the Docker and command providers stand for real objects. A Pulumi
  // component can remain in the state after all its children were removed.
  const real = resources.filter(({ type }) => /^(docker|command):/.test(type));
  return {
    ids: new Set(real.flatMap(idsOf)),
    made: real.map(madeBy),
    hosts: hostsIn(resources),
    owner: recordedOwner(resources),
  };
}

function resourcesOf(environment: string, printed: unknown): readonly StoredResource[] {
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

/** Matches the id of a Docker object (64 hex digits) or of a swarm object (25 characters). */
const PRINTED_ID = /\b(?:[0-9a-f]{64}|[0-9a-z]{25})\b/g;

/**
 * Returns the Docker ids that a resource stands for. For a script these are the ids in its output,
 * such as those that `docker run` and `docker network create` print.
 */
export const idsOf = ({ type, id, outputs }: StoredResource): string[] =>
  type.startsWith("docker:") ? [id ?? ""] : (String(outputs?.stdout ?? "").match(PRINTED_ID) ?? []);

const Triggers = z.array(z.string());

function madeBy(resource: StoredResource): StateObjects["made"][number] {
  const { urn, outputs } = resource;
  const within = typesIn(urn).map((type) => type.replace("dockernet:index:", ""));
  return {
    // A guard exists before the swarm node or cluster store of its parent, and stands for neither.
    within: within.includes("PortGuard") ? ["PortGuard"] : within,
    host: hostNameOf(resource) ?? engineHostOf(resource),
    triggers: Triggers.safeParse(outputs?.triggers ?? []).data,
  };
}
