import { isAnonymous } from "../container/mounts.ts";
import type { Engine } from "../lib/pulumi/engine.ts";
import { covers } from "../lib/util/covers.ts";
import { COMPOSE_PROJECT, COMPOSE_SERVICE } from "../lib/util/dockerNames.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import { quoteIfNeeded } from "../lib/util/quote.ts";
import type { ComposeModel, Service } from "./model.ts";
import { namedVolumesOf, networkKeysOf } from "./services.ts";

// Checks the containers, volumes, networks and platform of an engine for conflicts with a Compose
// project, before the project changes anything on that engine.

/**
 * The label that identifies containers created by Docker Compose. Only Compose sets this label, and
 * Compose ignores containers that lack it.
 */
const COMPOSE_HASH = "com.docker.compose.config-hash";

/** The part of a Compose project that runs on one engine. */
export interface ProjectOnEngine {
  readonly engine: Engine;
  readonly model: ComposeModel;
  readonly services: readonly (readonly [string, Service])[];
  /** The Compose keys of the project's networks that are bridge networks on this engine. */
  readonly bridges: readonly string[];
  /** The ids of the networks that are recorded in the stack's Pulumi state. */
  readonly ownNetworks: readonly string[];
  /** The named volumes that the project's services have used in earlier updates. */
  readonly usedVolumes: readonly string[];
}

/**
 * Returns a message for each conflict between a Compose project and an engine. Throws if the engine
 * does not respond.
 */
export async function engineProblems(part: ProjectOnEngine): Promise<string[]> {
  const [ofCompose, ...others] = await Promise.all([
    composeProblems(part),
    volumeProblems(part),
    networkProblems(part),
    platformProblems(part),
  ]);
  // If Docker Compose still runs the project, report only that problem. Compose's networks exist
  // too in that case, and would show up as further conflicts.
  return ofCompose.length > 0 ? ofCompose : others.flat();
}

async function composeProblems({ engine, model }: ProjectOnEngine): Promise<string[]> {
  const containers = await engine.labelled([`${COMPOSE_PROJECT}=${model.name}`, COMPOSE_HASH]);
  if (containers.length === 0) return [];
  const names = containers.map(({ Name }) => Name.slice(1)).sort();
  const anonymous = containers.flatMap((container) => anonymousVolumeLines(container, model));
  const lines = [
    `Compose still has containers of the project ${model.name}: ${names.join(", ")}. ` +
      "Remove the containers, which keeps all " +
      `named volumes: docker compose --project-name ${quoteIfNeeded(model.name)} down`,
  ];
  if (anonymous.length > 0) {
    lines.push(
      "That command leaves these anonymous volumes behind. " +
        "To keep using a volume, first name it in the Compose file:",
    );
  }
  return [[...lines, ...anonymous].join("\n")];
}

/**
 * Returns a line of advice for each anonymous volume of a container, with the Compose keys that
 * would keep the volume in use. Skips volumes that the Compose file already names.
 */
function anonymousVolumeLines(
  { Name, Config, Mounts }: InspectedContainer,
  model: ComposeModel,
): string[] {
  const named = Object.values(model.volumes ?? {}).map(({ name }) => name);
  const service = Config.Labels?.[COMPOSE_SERVICE];
  return Mounts.flatMap(({ Name: volume = "", Destination }) => {
    if (!isAnonymous(volume) || named.includes(volume)) return [];
    const key = `kept-${volume.slice(0, 8)}`;
    const mount = JSON.stringify(`${key}:${Destination}`);
    return (
      `  ${Name.slice(1)}: add ${mount} to services.${service}.volumes, and ${key}: ` +
      `{external: true, name: "${volume}"} to volumes`
    );
  });
}

async function volumeProblems({
  engine,
  model,
  services,
  usedVolumes,
}: ProjectOnEngine): Promise<string[]> {
  const names = new Map(services.flatMap(([, service]) => [...namedVolumesOf(model, service)]));
  const existing = await engine.volumes([...new Set(names.values())]);
  return [...names].flatMap(([key, name]) => {
    const { external, driver, driver_opts } = model.volumes?.[key] ?? {};
    const found = existing.find(({ Name }) => Name === name);
    const users = services
      .filter(([, service]) => namedVolumesOf(model, service).has(key))
      .map(([user]) => user);
    const subject = `services.${users[0]}.volumes`;
    const create = `docker volume create ${quoteIfNeeded(name)}`;
    if (!found && external)
      return (
        `${subject}: the external volume ${name} does not exist. ` +
        `Correct its name, or run ${create}`
      );
    if (!found && usedVolumes.includes(name)) {
      return (
        `${subject}: the volume ${name} was in use, but is missing on this engine. ` +
        `Use the former engine, or restore the volume. To start with an empty volume, run ${create}`
      );
    }
    if (found && !covers(found, { Driver: driver, Options: driver_opts })) {
      return (
        `volumes.${key}: the volume ${name} exists with another driver or other options. ` +
        "Undo the change, or give the volume another name"
      );
    }
    return [];
  });
}

async function networkProblems({
  engine,
  model,
  services,
  bridges,
  ownNetworks,
}: ProjectOnEngine): Promise<string[]> {
  const existing = await engine.networks();
  // A swarm worker lists an overlay network only while a local container is attached to it, so in a
  // swarm an unlisted network may still exist.
  const isListComplete = !existing.some(({ Scope }) => Scope === "swarm");
  const keys = new Set(services.flatMap(([, service]) => networkKeysOf(service)));
  return [...keys].flatMap((key) => {
    const { name = key, external } = model.networks?.[key] ?? {};
    const found = existing.find(({ Name }) => Name === name);
    if (!found && external && isListComplete) {
      return (
        `networks.${key}: the external network ${name} does not exist. ` +
        `Correct its name, or run docker network create ${quoteIfNeeded(name)}`
      );
    }
    if (found && bridges.includes(key) && !ownNetworks.includes(found.ID)) {
      return (
        `networks.${key}: the network ${name} exists, and does not belong to this stack. ` +
        `Mark the network external: true, or remove it: docker network rm ${quoteIfNeeded(name)}`
      );
    }
    return [];
  });
}

/**
 * Maps the alternative architecture names that Compose accepts to the names that the engine
 * reports.
 */
const ARCHITECTURES: Readonly<Record<string, string>> = {
  x86_64: "amd64",
  "x86-64": "amd64",
  aarch64: "arm64",
};

/**
 * Returns a problem for each service whose `platform` differs from the engine's platform. Images
 * are always pulled and built for the engine's platform.
 */
async function platformProblems({ engine, services }: ProjectOnEngine): Promise<string[]> {
  const withPlatform = services.filter(([, { platform }]) => platform?.includes("/"));
  if (withPlatform.length === 0) return [];
  const own = await engine.platform();
  return withPlatform.flatMap(([name, { platform = "" }]) => {
    const [system, architecture = ""] = platform.split("/");
    if (`${system}/${ARCHITECTURES[architecture] ?? architecture}` === own) return [];
    return (
      `services.${name}.platform: the engine is ${own}, ` +
      `and emulation of ${platform} is not supported. Remove the key`
    );
  });
}
