import { isCdiName } from "../../container/args/devices.ts";
import { covers } from "../../internal/util/covers.ts";
import { quoteIfNeeded } from "../../internal/util/quote.ts";
import { firstContainerOf } from "../plan/history.ts";
import { volumeNamesOf, volumesOf } from "../plan/stores.ts";
import { loggingProblems } from "./logging.ts";
import type { Problem, RuleInput, Survey } from "./types.ts";
import { engineVersionProblems, providerVersionProblems } from "./versions.ts";

/** Returns a problem for each volume, network, platform, device or version that the engine lacks. */
export function requirementProblems(context: RuleInput): Problem[] {
  const { facts } = context;
  if (!facts) return [];
  return [
    volumeProblems,
    networkProblems,
    platformProblems,
    deviceProblems,
    loggingProblems,
    engineVersionProblems,
    providerVersionProblems,
  ]
    .flatMap((rule) => rule(context, facts))
    .map((message) => ({ id: "requirement", message }));
}

function volumeProblems({ plan, site, history }: RuleInput, facts: Survey): string[] {
  const { model } = plan.project;
  const names = new Map(
    site.services.flatMap(volumesOf).map(({ source, value }) => [source, value]),
  );
  const usedVolumes = Object.entries(history.record?.services ?? {})
    .filter(([, { machine }]) => machine === site.machine)
    .filter(([service]) => firstContainerOf(history, service)?.hasBeenReady)
    .flatMap(([, { volumes }]) => volumes);
  return [...names].flatMap(([key, name]) => {
    const { external, driver, driver_opts } = model.volumes?.[key] ?? {};
    const found = facts.volumes.find(({ Name }) => Name === name);
    const user = site.services.find((service) => volumeNamesOf(service).includes(name));
    const subject = `services.${user?.name}.volumes`;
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

function networkProblems({ site, history }: RuleInput, facts: Survey): string[] {
  // A swarm worker lists an overlay network only while a local container is attached to it, so in a
  // swarm an unlisted network may still exist.
  const isListComplete = !facts.overlays.some(({ Scope }) => Scope === "swarm");
  const external = site.networks.filter(({ driver }) => driver === "external");
  return external.flatMap(({ key, name }) => {
    const bridge = facts.networks.find(({ Name }) => Name === name);
    const isDeclared = site.networks.some((each) => each.name === name && each.driver === "bridge");
    if (bridge && history.objects.get(bridge.Id)?.isOwn && !isDeclared) {
      return (
        `networks.${key}: this stack has created the network ${name}, and would delete the ` +
        "network once it is external. Undo the change, or use an external network of another name"
      );
    }
    if (bridge || facts.overlays.some(({ Name }) => Name === name) || !isListComplete) return [];
    return (
      `networks.${key}: the external network ${name} does not exist. ` +
      `Correct its name, or run docker network create ${quoteIfNeeded(name)}`
    );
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
function platformProblems({ site }: RuleInput, { platform: own }: Survey): string[] {
  const isOwn = (platform: string): boolean => {
    const [system, architecture] = platform.split("/");
    return !architecture || `${system}/${ARCHITECTURES[architecture] ?? architecture}` === own;
  };
  return site.services.flatMap(({ name, declared: { platform, build } }) => {
    const key = platform ? "platform" : "build.platforms";
    const wanted = platform ? [platform] : build?.platforms;
    if (!wanted || wanted.some(isOwn)) return [];
    return (
      `services.${name}.${key}: the engine is ${own}, ` +
      `and emulation of ${wanted.join(" or ")} is not supported. Remove the key`
    );
  });
}

/** The engine would notice a missing device only after the old container is gone. */
function deviceProblems({ site }: RuleInput, { cdi, files }: Survey): string[] {
  return site.services.flatMap(({ name, declared: { devices = [] } }) =>
    devices.flatMap(({ source }) => {
      const subject = `services.${name}.devices`;
      if (isCdiName(source) && !cdi?.isOn) {
        return (
          `${subject}: ${source} is a CDI name, and this engine has no CDI. ` +
          "Turn CDI on in Docker 25 or newer, or list the device files"
        );
      }
      const isMissing = isCdiName(source)
        ? cdi?.devices?.includes(source) === false
        : files?.missing.includes(source);
      if (!isMissing) return [];
      return `${subject}: the host has no device ${source}. Correct the name, or add the device`;
    }),
  );
}
