import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { listed } from "../lib/lists.ts";
import { nameIn } from "../lib/urn.ts";
import { valueIfKnown } from "../lib/valueIfKnown.ts";
import { covers } from "./covers.ts";
import { type Engine, engineOf, type Inspected } from "./engine.ts";
import { Holder } from "./holder.ts";
import { CONTAINER_TYPE, type Recorded, recordedContainers } from "./recorded.ts";
import { anonymousVolumes, inherited, isAnonymous, leftBehind, type MountedVolume } from "./volumes.ts";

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
  const recorded = await recordedContainers();
  if (recorded.length === 0) return {};
  const engine = await engineOf(component);
  const old = await predecessor(successor, recorded, engine);
  if (!old) return {};

  const holder = engine && new Holder(engine, old.urn);
  const seen = await observe(engine, holder, old);
  const anonymous = inputs.removeVolumes ? [] : seen.anonymous;
  const acts = !pulumi.runtime.isDryRun();
  let held = seen.held;
  const hold = async () => {
    if (!acts || held || !seen.container || anonymous.length === 0) return;
    await holder?.create(anonymous, seen.container.Image);
    held = true;
  };
  // Earlier releases let the provider delete the volumes. That may happen before the inputs are known, along with a dependency.
  if (old.removeVolumes !== false) await hold();

  const wanted = await valueIfKnown({ volumes: inputs.volumes, tmpfs: inputs.tmpfs });
  for (const { source, target } of wanted ? leftBehind(anonymous, old, wanted) : []) {
    await warn(
      `the new container does not mount the volume ${source}, which has the data of ${target}. ` +
        `It stays on the engine: mount it again, or remove it with docker volume rm ${source}`,
    );
  }
  const changed = await surelyChanged(old, inputs);
  if (changed) await hold();

  // Earlier releases recorded no stop grace period, so the provider would kill the container.
  const seconds = (await valueIfKnown(inputs.destroyGraceSeconds)) ?? 0;
  const abrupt = !old.destroyGraceSeconds && seconds > 0 && !old.attach && seen.mayRun;
  const stops = abrupt && changed && seen.container !== undefined;
  if (stops && acts && (await engine?.inspect(old.id))) {
    await engine?.run(["stop", "-t", String(seconds), old.id], { timeoutMs: 1000 * (seconds + 30) });
  }

  return {
    urn: old.urn,
    mounts: listed(inherited(anonymous, old, wanted ?? old)),
    finish: async (id) => {
      if (held && acts) await holder?.remove();
      if (id === old.id) {
        // It was not replaced after all, for example because of --target.
        if (stops && acts) await engine?.run(["start", old.id]);
        return;
      }
      if (seen.problem && !inputs.removeVolumes) {
        await warn(`the new container starts with empty anonymous volumes, if it has any: ${seen.problem}`);
      }
      if (abrupt && !stops) {
        await warn(
          `this replacement kills the old container without time to save. To prevent that: docker stop ${old.name}`,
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
  const namesakes = recorded.filter((each) => each.name === containerName);
  if (containerName === undefined || namesakes.length === 0) return undefined;
  const known = ((await valueIfKnown(aliases)) ?? []) as readonly (string | { readonly name?: string })[];
  const formerNames = known.map((alias) => (typeof alias === "string" ? nameIn(alias) : (alias.name ?? name)));
  const aliased = namesakes.filter((each) => formerNames.includes(nameIn(each.urn)));
  if (aliased.length === 1) return aliased[0];

  // Containers on different engines may have the same name.
  const existing = await engine?.inspect(containerName).catch(async (error: Error) => {
    await pulumi.log.warn(
      `cannot tell whether ${containerName} is a container of this stack: ${error.message}`,
      component,
    );
  });
  const namesake = namesakes.find(({ id }) => id === existing?.Id);
  if (!namesake || aliased.includes(namesake)) return namesake;
  const former = nameIn(namesake.urn);
  await pulumi.log.warn(
    `the container ${containerName} belongs to the resource ${former}. If you renamed or moved it, give it the option aliases, ` +
      `such as [{ name: ${JSON.stringify(former)} }]; otherwise its name is in use`,
    component,
  );
  return undefined;
}

/** The old container on its engine. */
interface Seen {
  readonly container?: Inspected;
  /** False only if it is known to be stopped or gone. */
  readonly mayRun: boolean;
  /** Whether an update that failed has left the holder. */
  readonly held: boolean;
  readonly anonymous: readonly MountedVolume[];
  /** Why there may be more anonymous volumes. */
  readonly problem?: string;
}

async function observe(engine: Engine | undefined, holder: Holder | undefined, old: Recorded): Promise<Seen> {
  const recorded = (old.mounts ?? []).filter(isAnonymous).map(({ type, source, target }) => ({ type, source, target }));
  const unknown = { mayRun: true, held: false, anonymous: recorded };
  if (!engine || !holder) return unknown;
  try {
    const [container, held] = await Promise.all([engine.inspect(old.id), holder.volumes()]);
    const anonymous = container ? anonymousVolumes(container) : (held ?? recorded);
    const problem = container || held ? undefined : await lostWith(engine, old, recorded);
    return { container, mayRun: container?.State.Status === "running", held: held !== undefined, anonymous, problem };
  } catch (error) {
    return { ...unknown, problem: (error as Error).message };
  }
}

/** A message if a container that is gone had an anonymous volume that nothing has recorded. */
async function lostWith(
  engine: Engine,
  old: Recorded,
  recorded: readonly MountedVolume[],
): Promise<string | undefined> {
  const ofImage = await engine.run(["image", "inspect", "--format", "{{json .Config.Volumes}}", "--", `${old.image}`]);
  const own = new Map((old.volumes ?? []).map((each) => [each.containerPath, each.volumeName || each.hostPath]));
  const lost = [...Object.keys(JSON.parse(ofImage) ?? {}), ...own.keys()].find(
    (path) => !own.get(path) && !recorded.some(({ target }) => target === path),
  );
  return lost && `the old one is gone. To find its volume of ${lost}: docker volume ls --filter dangling=true`;
}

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
