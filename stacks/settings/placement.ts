import { describedLab, type LabName } from "../labs/index.ts";
import type { HostName } from "../topology/parts.ts";
import { EVERY_ADDRESS, LOCAL } from "./fields.ts";
import type { Config } from "./resolved.ts";

/**
 * The labs that can supply the network across the hosts. An environment has at most one of them.
 */
const OVERLAY_LABS = ["overlay", "swarm"] as const;
export type OverlayLab = (typeof OVERLAY_LABS)[number];

export type Labs = Pick<Config, "labs" | "settings">;

/** The hosts of a lab; undefined if it is on the host that runs Pulumi. */
export const hostsOf = ({ settings }: Labs, lab: LabName): "all" | readonly string[] | undefined =>
  describedLab(lab).hosts?.(settings[lab]);

/** The host that has the networks and ports of a single-host lab. */
export function homeOf(config: Labs, lab: LabName): HostName {
  const hosts = hostsOf(config, lab);
  return hosts === "all" ? undefined : hosts?.[0];
}

/** The labs that have something on a host. */
export const labsOn = (config: Labs, on: HostName): LabName[] =>
  config.labs.filter((lab) => {
    const hosts = hostsOf(config, lab);
    return on === undefined ? hosts === undefined : hosts === "all" || hosts?.includes(on);
  });

/** The lab that supplies the network across the hosts; undefined if none of these labs does. */
export const overlayOf = (labs: readonly LabName[]): OverlayLab | undefined =>
  OVERLAY_LABS.find((lab) => labs.includes(lab));

/** Whether any lab needs the user's hosts, or practice nodes. */
export const usesHosts = (config: Labs): boolean =>
  config.labs.some((lab) => hostsOf(config, lab) !== undefined);

export const hasPracticeNodes = (config: Labs & Pick<Config, "hosts">): boolean =>
  config.hosts.length === 0 && usesHosts(config);

/** Whether a lab or a practice node is on the host that runs Pulumi. */
export const usesThisHost = (config: Config): boolean =>
  hasPracticeNodes(config) || labsOn(config, undefined).length > 0;

/**
 * The address on which a host publishes ports. Only the host that runs Pulumi reaches practice
 * nodes, so they use all of theirs.
 */
export const publishAddressOn = ({ hosts, publishAddress }: Config, on: HostName): string =>
  on !== undefined && hosts.length === 0 ? EVERY_ADDRESS : publishAddress;

/**
 * The label that has the {@link machineOf} a single-host lab's object; a local one has none. Pulumi
 * would keep a resource whose provider changes, although it is not on that engine, but another
 * label replaces it.
 */
export const MACHINE_LABEL = "dockernet.host";

/** Identifies the machine behind a host's name, which another machine may take over. */
export function machineOf({ hosts }: Config, host: string): string {
  const own = hosts.find(({ name }) => name === host);
  return own ? `${host}@${own.identity ?? own.ssh.address}` : host;
}

/**
 * Whether the containers of a single-host lab have gone with their host. The lab is then left out.
 */
export const isLost = (config: Config, lab: LabName): boolean =>
  describedLab(lab).needs.engine &&
  config.hosts.some(({ name, gone }) => gone && name === homeOf(config, lab));

interface NamedHost {
  readonly name: string;
  readonly gone?: boolean;
}

/** What is wrong with the hosts that labs name, as `SETTING: message`. */
export function placementProblems({ labs, settings }: Labs, hosts: readonly NamedHost[]): string[] {
  const names = hosts.map(({ name }) => name);
  const unknown = labs.flatMap((lab) => {
    const home = homeOf({ labs, settings }, lab);
    return home === undefined || names.includes(home)
      ? []
      : `${lab}.host: expected ${[LOCAL, ...names].join(", ")}, got ${home.slice(0, 63)}`;
  });
  return [
    ...unknown,
    ...redisHostProblems({ labs, settings }, hosts),
    ...appHostProblems({ labs, settings }, hosts),
  ];
}

/**
 * Whether the lab `counter` has redis on another host than flask, and so needs the network across
 * the hosts.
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
  // If both hosts are gone, the lab is left out. With one host gone, that would also delete the
  // half that still exists.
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
  // If all of its hosts are gone, the lab is left out. Otherwise that would also delete the
  // services that still run.
  if (onGoneHosts.length === all.length) return [];
  return onGoneHosts.map(
    ([setting, name]) => `app.${setting}: ${name} is gone; choose another host`,
  );
}
