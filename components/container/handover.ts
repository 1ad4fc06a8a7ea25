import { createHash } from "node:crypto";
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { listed } from "../lib/lists.ts";
import { valueIfKnown } from "../lib/valueIfKnown.ts";
import { covers } from "./covers.ts";
import { type Engine, engineOf, type Inspected } from "./engine.ts";
import { CONTAINER_TYPE, type Recorded, recordedContainers } from "./recorded.ts";
import { anonymousVolumes, inherited, leftBehind, type MountedVolume } from "./volumes.ts";

// What a container takes over from the one that it replaces. The provider removes the old one first, with the settings in the state,
// and knows nothing of anonymous volumes. So this is done around the provider's step.

export interface Handover {
  /** The old container's URN. */
  readonly urn?: string;
  /** Anonymous volumes for a new container. The existing one has them already, so this input must be ignored. */
  readonly mounts?: MountedVolume[];
  /** Ends the handover. It takes the container's id, which a preview does not know if it replaces the container. */
  readonly finish?: (id: string | undefined) => Promise<void>;
}

export interface Successor {
  readonly component: pulumi.Resource;
  /** Name of the resource. */
  readonly name: string;
  readonly inputs: docker.ContainerArgs;
  readonly aliases: pulumi.ResourceOptions["aliases"];
}

/** Prepares the replacement of a container, in case this run replaces it. A preview only warns. */
export async function beginHandover(successor: Successor): Promise<Handover> {
  const { component, inputs } = successor;
  const warn = (message: string) => pulumi.log.warn(message, component);
  const recorded = await recordedContainers().catch(async (error: Error) => {
    await warn(`cannot read the state, so a new container would start with empty anonymous volumes: ${error.message}`);
    return [];
  });
  if (recorded.length === 0) return {};
  const engine = await engineOf(component);
  const old = await predecessor(successor, recorded, engine);
  if (!old) return {};

  const holder = `dockernet-volumes-${createHash("sha256").update(old.urn).digest("hex").slice(0, 12)}`;
  const seen = await observe(engine, old, holder);
  const keeps = !inputs.removeVolumes;
  const anonymous = keeps ? seen.anonymous : [];
  const wanted = await valueIfKnown({ volumes: inputs.volumes, tmpfs: inputs.tmpfs });
  for (const { source, target } of wanted ? leftBehind(anonymous, old, wanted) : []) {
    await warn(
      `the new container does not mount the volume ${source}, which has the data of ${target}. ` +
        `It stays on the engine: mount it again, or remove it with docker volume rm ${source}`,
    );
  }

  // Earlier releases recorded no time to stop, so the provider would kill such a container and delete its anonymous volumes.
  const abrupt = !old.attach && typeof old.destroyGraceSeconds !== "number";
  const changed = await surelyChanged(old, inputs);
  const stop = abrupt && changed && seen.container?.State.Status === "running";
  const hold = anonymous.length > 0 && (changed || old.removeVolumes !== false);
  const acts = engine && !pulumi.runtime.isDryRun() ? engine : undefined;
  if (hold && seen.container && !seen.held) await acts?.run(holding(holder, seen.container));
  if (stop) {
    const seconds = (await valueIfKnown(inputs.destroyGraceSeconds)) ?? 0;
    await acts?.run(["stop", "-t", String(seconds), old.id], { timeoutMs: 1000 * (seconds + 30) });
  }

  return {
    urn: old.urn,
    mounts: listed(inherited(anonymous, old, wanted ?? old)),
    finish: async (id) => {
      if (seen.held || (hold && seen.container)) await acts?.run(["rm", holder]);
      // For example with --target.
      if (id === old.id && stop) await acts?.run(["start", old.id]);
      if (id === old.id) return;
      if (keeps && seen.problem) {
        await warn(`the new container starts with empty anonymous volumes, if it has any: ${seen.problem}`);
      }
      if (abrupt && !stop && (!seen.container || seen.container.State.Status === "running")) {
        await warn(
          `replacing this container of an earlier release kills it without time to save. First run: docker stop ${old.name}`,
        );
      }
    },
  };
}

/** The container that this resource has in the state. Warns if another resource has its name, because then the creation fails. */
async function predecessor(
  { component, name, inputs, aliases = [] }: Successor,
  recorded: readonly Recorded[],
  engine: Engine | undefined,
): Promise<Recorded | undefined> {
  const urn = await valueIfKnown(pulumi.createUrn(name, CONTAINER_TYPE, component));
  const own = recorded.find((each) => each.urn.replace(/:(LabContainer|PublishedService)\$/, ":Container$") === urn);
  if (own) return own;
  const containerName = await valueIfKnown(inputs.name);
  if (containerName === undefined || !recorded.some((each) => each.name === containerName)) return undefined;
  // Containers on different engines may have the same name. If the engine does not answer, the provider says so.
  const existing = await engine?.inspect(containerName).catch(() => undefined);
  const namesake = recorded.find(({ id }) => id === existing?.Id);
  if (!namesake) return undefined;
  const former = nameIn(namesake.urn);
  const known = ((await valueIfKnown(aliases)) ?? []) as readonly (string | { readonly name?: string })[];
  if (known.some((alias) => (typeof alias === "string" ? nameIn(alias) : (alias.name ?? name)) === former))
    return namesake;
  await pulumi.log.warn(
    `the container ${containerName} belongs to the resource ${former}. If you renamed or moved it, give it the option aliases, ` +
      `such as [{ name: ${JSON.stringify(former)} }]; otherwise its name is in use`,
    component,
  );
  return undefined;
}

const nameIn = (urn: string): string => urn.split("::").slice(3).join("::");

interface Seen {
  readonly container?: Inspected;
  /** Whether an update that failed has left the holder. */
  readonly held: boolean;
  readonly anonymous: readonly MountedVolume[];
  /** Why the anonymous volumes are unknown. */
  readonly problem?: string;
}

async function observe(engine: Engine | undefined, old: Recorded, holder: string): Promise<Seen> {
  const recorded = {
    held: false,
    anonymous: (old.mounts ?? []).map(({ type, source, target }) => ({ type, source, target })),
  };
  if (!engine) return recorded;
  try {
    const [container, held] = await Promise.all([engine.inspect(old.id), engine.inspect(holder)]);
    const having = container ?? held;
    if (having) return { container, held: held !== undefined, anonymous: anonymousVolumes(having) };
    const declared = await engine.run([
      "image",
      "inspect",
      "--format",
      "{{json .Config.Volumes}}",
      "--",
      String(old.image),
    ]);
    const named = (old.volumes ?? []).filter(({ volumeName, hostPath }) => volumeName || hostPath);
    const known = [
      ...named.map(({ containerPath }) => containerPath),
      ...recorded.anonymous.map(({ target }) => target),
    ];
    const lost = Object.keys(JSON.parse(declared) ?? {}).find((path) => !known.includes(path));
    const problem = `the old one is gone; to find its volume of ${lost}, run docker volume ls --filter dangling=true`;
    return lost === undefined ? recorded : { ...recorded, problem };
  } catch (error) {
    return { ...recorded, problem: (error as Error).message };
  }
}

/**
 * The command that creates the holder: a container that never runs. It keeps the volumes from being deleted with the old container,
 * and tells the next update about them if this one fails between the two containers.
 */
const holding = (holder: string, { Id, Image }: Inspected): string[] => [
  ...["create", "--name", holder, "--network", "none", "--volumes-from", Id, "--entrypoint", "true", Image],
];

/** Inputs that the provider records as given, and whose change replaces the container. */
const REPLACING = [
  ...["name", "image", "hostname", "user", "workingDir", "envs", "command", "entrypoints", "networksAdvanced"],
  ...["volumes", "tmpfs", "readOnly", "uploads", "dns", "sysctls", "memory", "init", "logDriver", "stopSignal"],
] as const;
/** Those that replace it also when an entry is removed. */
const COUNTED: readonly string[] = ["envs", "command", "entrypoints", "networksAdvanced", "volumes", "uploads"];

/** Whether the inputs certainly replace the container. An input that a preview does not know counts as changed. */
async function surelyChanged(old: Recorded, inputs: docker.ContainerArgs): Promise<boolean> {
  const differences = REPLACING.map(async (key) => {
    const known = await valueIfKnown([inputs[key]]);
    if (!known) return true;
    const [wanted, found] = [known[0], old[key]];
    const resized = Array.isArray(wanted) && Array.isArray(found) && wanted.length !== found.length;
    return !covers(found, wanted) || (COUNTED.includes(key) && resized);
  });
  return (await Promise.all(differences)).includes(true);
}
