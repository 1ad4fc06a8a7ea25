import { machineId } from "../../components/internal/index.ts";
import { describedLab, type LabName } from "../labs/index.ts";
import type { HostName } from "../topology/parts.ts";
import { EVERY_ADDRESS, LOCAL } from "../values/fields.ts";
import type { Config } from "./resolved.ts";

/**
 * The labs that create an overlay network across all hosts. An environment has at most one of these
 * labs.
 */
const OVERLAY_LABS = ["overlay", "swarm"] as const;
export type OverlayLab = (typeof OVERLAY_LABS)[number];

export type Labs = Pick<Config, "labs" | "settings">;

/** Returns the hosts that a lab runs on, or undefined if the lab runs on the workstation. */
export const hostsOf = ({ settings }: Labs, lab: LabName): "all" | readonly string[] | undefined =>
  describedLab(lab).hosts?.(settings[lab]);

/**
 * Returns the host on which a single-host lab has its networks and ports. Returns undefined for the
 * workstation, and for a lab that runs on all hosts.
 */
export function primaryHostOf(config: Labs, lab: LabName): HostName {
  const hosts = hostsOf(config, lab);
  return hosts === "all" ? undefined : hosts?.[0];
}

/** Returns the hosts that the settings of labs name, as `ports.host` does. */
export const hostsOfSingleHostLabs = (config: Labs): string[] =>
  config.labs.flatMap((lab) => {
    const hosts = hostsOf(config, lab);
    return hosts === "all" ? [] : (hosts ?? []);
  });

export const labsOn = (config: Labs, on: HostName): LabName[] =>
  config.labs.filter((lab) => {
    const hosts = hostsOf(config, lab);
    return on === undefined ? hosts === undefined : hosts === "all" || hosts?.includes(on);
  });

/**
 * Returns the lab that creates the overlay network, or undefined if `labs` includes no such lab.
 */
export const overlayOf = (labs: readonly LabName[]): OverlayLab | undefined =>
  OVERLAY_LABS.find((lab) => labs.includes(lab));

/**
 * True if any lab runs on the user's hosts or on practice nodes, rather than only on the
 * workstation.
 */
export const usesHosts = (config: Labs): boolean =>
  config.labs.some((lab) => hostsOf(config, lab) !== undefined);

export const hasPracticeNodes = (config: Labs & Pick<Config, "hosts">): boolean =>
  config.hosts.length === 0 && usesHosts(config);

/** True if a lab or a practice node runs on the workstation. */
export const usesWorkstation = (config: Config): boolean =>
  hasPracticeNodes(config) || labsOn(config, undefined).length > 0;

/**
 * Returns the address on which a host publishes ports. Practice nodes publish on all their
 * addresses, which is safe because only the workstation can reach practice nodes.
 */
export const publishAddressOn = ({ hosts, publishAddress }: Config, on: HostName): string =>
  on !== undefined && hosts.length === 0 ? EVERY_ADDRESS : publishAddress;

export function machineOf({ hosts }: Config, host: string): string {
  const own = hosts.find(({ name }) => name === host);
  return machineId(host, own?.identity ?? own?.ssh.address);
}

/**
 * True if a single-host lab needs Docker and the lab's host is marked `gone`, so that the lab's
 * containers no longer exist. The program then skips the lab.
 */
export const isLabOnGoneHost = (config: Config, lab: LabName): boolean =>
  describedLab(lab).needs.engine &&
  config.hosts.some(({ name, gone }) => gone && name === primaryHostOf(config, lab));

interface NamedHost {
  readonly name: string;
  readonly gone?: boolean;
}

/**
 * Returns an error message (`SETTING: message`) for each invalid choice of host in the labs'
 * settings.
 */
export function placementProblems({ labs, settings }: Labs, hosts: readonly NamedHost[]): string[] {
  const names = hosts.map(({ name }) => name);
  const unknown: string[] = [];
  for (const lab of labs) {
    const home = primaryHostOf({ labs, settings }, lab);
    if (home === undefined || names.includes(home)) continue;
    unknown.push(`${lab}.host: expected ${[LOCAL, ...names].join(", ")}, got ${home.slice(0, 63)}`);
  }
  return [
    ...unknown,
    ...redisHostProblems({ labs, settings }, hosts),
    ...appHostProblems({ labs, settings }, hosts),
  ];
}

/**
 * True if the lab `counter` runs redis and Flask on different hosts, and therefore needs the
 * overlay network.
 */
export const isCounterAcrossHosts = ({ labs, settings: { counter } }: Labs): boolean =>
  labs.includes("counter") && counter.redisHost !== counter.host;

function redisHostProblems(config: Labs, hosts: readonly NamedHost[]): string[] {
  if (!isCounterAcrossHosts(config)) return [];
  const { host, redisHost } = config.settings.counter;
  const names = hosts.map(({ name }) => name);
  if (!names.includes(redisHost)) {
    return [`counter.redisHost: expected ${names.join(", ")}, got ${redisHost.slice(0, 63)}`];
  }
  const oneHost = `set counter.host: ${redisHost} to run flask beside redis`;
  if (host === LOCAL)
    return [
      `counter.redisHost: flask on this workstation cannot reach redis on a host; ${oneHost}`,
    ];
  if (overlayOf(config.labs) === undefined) {
    return [
      `counter.redisHost: flask and redis on two hosts need a network across them; add swarm to labs, or ${oneHost}`,
    ];
  }
  const goneNames = hosts.filter(({ gone }) => gone).map(({ name }) => name);
  const onGoneHosts = Object.entries({ host, redisHost }).filter(([, name]) =>
    goneNames.includes(name),
  );
  // If the hosts of Flask and of redis are both marked `gone`, the program skips the lab `counter`,
  // so there is no error. If only one host is gone, skipping the lab would also delete the
  // container on the surviving host, so report an error.
  if (onGoneHosts.length !== 1) return [];
  return onGoneHosts.map(
    ([setting, name]) => `counter.${setting}: ${name} is gone; choose another host`,
  );
}

function appHostProblems({ labs, settings: { app } }: Labs, hosts: readonly NamedHost[]): string[] {
  const placed = Object.entries(app.placement).map(
    ([service, host]) => [`placement.${service}`, host] as const,
  );
  if (!labs.includes("app") || placed.length === 0) return [];
  const names = hosts.map(({ name }) => name);
  if (app.host === LOCAL) {
    return [
      `app.placement: services on this workstation cannot reach services on a host; set app.host to one of ${names.join(", ")}`,
    ];
  }
  const unknown = placed.filter(([, host]) => !names.includes(host));
  if (unknown.length > 0)
    return unknown.map(
      ([setting, host]) => `app.${setting}: expected ${names.join(", ")}, got ${host.slice(0, 63)}`,
    );
  const all = [["host", app.host] as const, ...placed];
  const onGoneHosts = all.filter(([, name]) =>
    hosts.some((host) => host.gone && host.name === name),
  );
  // If all of the application's hosts are gone, the program skips the lab, so there is no error. If
  // only some are gone, skipping the lab would also delete the services that still run, so report
  // an error.
  if (onGoneHosts.length === all.length) return [];
  return onGoneHosts.map(
    ([setting, name]) => `app.${setting}: ${name} is gone; choose another host`,
  );
}
