import { isAnonymous } from "../container/mounts.ts";
import type { Engine } from "../lib/pulumi/engine.ts";
import { covers } from "../lib/util/covers.ts";
import { COMPOSE_PROJECT, COMPOSE_SERVICE } from "../lib/util/dockerNames.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import { word } from "../lib/util/quote.ts";
import type { ComposeModel, Service } from "./model.ts";
import { namedVolumesOf, networkKeysOf } from "./services.ts";

// What an engine must have, or must not have, before a project changes anything there.

/** Only Compose sets this label, and Compose ignores a container without it. */
const COMPOSE_HASH = "com.docker.compose.config-hash";

/** The part of a project that is on one engine. */
export interface OnEngine {
  readonly engine: Engine;
  readonly model: ComposeModel;
  readonly services: readonly (readonly [string, Service])[];
  /** The keys of the networks that are bridges of this engine. */
  readonly bridges: readonly string[];
  /** The ids of the networks in the stack's state. */
  readonly ownNetworks: readonly string[];
  /** The named volumes that the project has used. */
  readonly usedVolumes: readonly string[];
}

/** Throws if the engine does not answer. */
export async function engineProblems(part: OnEngine): Promise<string[]> {
  const [ofCompose, ...others] = await Promise.all([
    composeProblems(part),
    volumeProblems(part),
    networkProblems(part),
    platformProblems(part),
  ]);
  // While Compose runs the project, its networks exist too.
  return ofCompose.length > 0 ? ofCompose : others.flat();
}

async function composeProblems({ engine, model }: OnEngine): Promise<string[]> {
  const containers = await engine.labelled([`${COMPOSE_PROJECT}=${model.name}`, COMPOSE_HASH]);
  if (containers.length === 0) return [];
  const names = containers.map(({ Name }) => Name.slice(1)).sort();
  const anonymous = containers.flatMap((container) => anonymousVolumeLines(container, model));
  const lines = [
    `Compose still has containers of the project ${model.name}: ${names.join(", ")}. Remove the containers, which keeps all ` +
      `named volumes: docker compose --project-name ${word(model.name)} down`,
  ];
  if (anonymous.length > 0) {
    lines.push(
      "That command leaves these anonymous volumes behind. To keep using a volume, first name it in the Compose file:",
    );
  }
  return [[...lines, ...anonymous].join("\n")];
}

/** For each anonymous volume that the file does not name yet, the keys that would name it. */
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
    return `  ${Name.slice(1)}: add ${mount} to services.${service}.volumes, and ${key}: {external: true, name: "${volume}"} to volumes`;
  });
}

async function volumeProblems({
  engine,
  model,
  services,
  usedVolumes,
}: OnEngine): Promise<string[]> {
  const names = new Map(services.flatMap(([, service]) => [...namedVolumesOf(model, service)]));
  const existing = await engine.volumes([...new Set(names.values())]);
  return [...names].flatMap(([key, name]) => {
    const { external, driver, driver_opts } = model.volumes?.[key] ?? {};
    const found = existing.find(({ Name }) => Name === name);
    const users = services
      .filter(([, service]) => namedVolumesOf(model, service).has(key))
      .map(([user]) => user);
    const subject = `services.${users[0]}.volumes`;
    const create = `docker volume create ${word(name)}`;
    if (!found && external)
      return `${subject}: the external volume ${name} does not exist. Correct its name, or run ${create}`;
    if (!found && usedVolumes.includes(name)) {
      return (
        `${subject}: the volume ${name} was in use, and this engine does not have it. ` +
        `Use the former engine, or restore the volume. To start with an empty volume, run ${create}`
      );
    }
    if (found && !covers(found, { Driver: driver, Options: driver_opts })) {
      return `volumes.${key}: the volume ${name} exists with another driver or other options. Undo the change, or give the volume another name`;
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
}: OnEngine): Promise<string[]> {
  const existing = await engine.networks();
  // A worker of a swarm lists a network only while one of its containers is on that network.
  const isListComplete = !existing.some(({ Scope }) => Scope === "swarm");
  const keys = new Set(services.flatMap(([, service]) => networkKeysOf(service)));
  return [...keys].flatMap((key) => {
    const { name = key, external } = model.networks?.[key] ?? {};
    const found = existing.find(({ Name }) => Name === name);
    if (!found && external && isListComplete) {
      return `networks.${key}: the external network ${name} does not exist. Correct its name, or run docker network create ${word(name)}`;
    }
    if (found && bridges.includes(key) && !ownNetworks.includes(found.ID)) {
      return (
        `networks.${key}: the network ${name} exists, and does not belong to this stack. ` +
        `Mark the network external: true, or remove it: docker network rm ${word(name)}`
      );
    }
    return [];
  });
}

/** The names that Compose also accepts for an architecture. */
const ARCHITECTURES: Readonly<Record<string, string>> = {
  x86_64: "amd64",
  "x86-64": "amd64",
  aarch64: "arm64",
};

/** Images are pulled and built for the engine's platform. */
async function platformProblems({ engine, services }: OnEngine): Promise<string[]> {
  const demanding = services.filter(([, { platform }]) => platform?.includes("/"));
  if (demanding.length === 0) return [];
  const own = await engine.platform();
  return demanding.flatMap(([name, { platform = "" }]) => {
    const [system, architecture = ""] = platform.split("/");
    if (`${system}/${ARCHITECTURES[architecture] ?? architecture}` === own) return [];
    return `services.${name}.platform: the engine is ${own}, and emulation of ${platform} is not supported. Remove the key`;
  });
}
