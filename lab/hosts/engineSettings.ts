import * as z from "zod";
import {
  type Advice,
  chainedWithAnd,
  type FactScript,
  type Facts,
  sh,
} from "../../components/internal/index.ts";
import { factsOn } from "./facts.ts";
import { type Network, readNetworks } from "./networks.ts";
import { parseJsonOrUndefined } from "./readJson.ts";
import type { HostSession } from "./session.ts";

/**
 * The script that prints how a Docker engine was started. {@link readEngineSettings} parses the
 * script's output.
 */
export const SETTINGS_FACTS: FactScript = {
  script: new URL("engineSettings.sh", import.meta.url),
  call: "settings",
};

export interface EngineSettings {
  /** Path of the engine's settings file, usually /etc/docker/daemon.json. */
  readonly file: string;
  /** Parsed content of the engine's settings file, or an empty object if the file is unreadable. */
  readonly daemon: Readonly<Record<string, unknown>>;
  /** The command line of dockerd, or undefined if the command line cannot be read. */
  readonly command: readonly string[] | undefined;
  readonly pid: number | undefined;
  /**
   * The number of dockerd threads stuck in a deleted network namespace. Code that runs on such a
   * thread cannot reach the cluster store or other engines.
   */
  readonly strayThreads: number;
  /**
   * Addresses of the engines that this engine has discovered through the cluster store's gossip,
   * including its own address. Empty if unknown.
   */
  readonly met: readonly string[];
  /** True if systemd runs the engine as the unit `docker`. */
  readonly isUnit: boolean;
  /**
   * The engine's networks with the `bridge` driver, or undefined if listing the networks failed.
   */
  readonly networks: readonly Network[] | undefined;
}

const Daemon = z.record(z.string(), z.unknown());

export function readEngineSettings(facts: Facts): EngineSettings {
  const [pid, ...command] = facts.get("dockerd")?.trim().split(" ") ?? [];
  const networks = facts.get("networks");
  return {
    file: facts.get("daemon.file") ?? "/etc/docker/daemon.json",
    daemon: readDaemon(facts.get("daemon")),
    command: pid === undefined ? undefined : command,
    pid: pid === undefined ? undefined : Number(pid),
    strayThreads: Number(facts.get("dockerd.strays") ?? 0),
    met: facts.get("dockerd.met")?.split(" ").filter(Boolean) ?? [],
    isUnit: facts.get("dockerd.unit") !== undefined,
    networks: networks === undefined ? undefined : readNetworks(networks),
  };
}

const readDaemon = (text: string | undefined): z.infer<typeof Daemon> =>
  Daemon.catch({}).parse(parseJsonOrUndefined(text));

/**
 * Reads the configuration that a host's engine was started with. Returns undefined if the host
 * cannot be inspected.
 */
export async function engineSettingsOf(session: HostSession): Promise<EngineSettings | undefined> {
  const facts = await factsOn(session, SETTINGS_FACTS);
  return facts && readEngineSettings(facts);
}

/**
 * Reads the engine settings of several hosts and returns the settings by host name. Hosts that
 * cannot be inspected are left out.
 */
export async function engineSettingsByHost(
  hosts: readonly { readonly name: string; readonly session: HostSession }[],
): Promise<ReadonlyMap<string, EngineSettings>> {
  const found = await Promise.all(
    hosts.map(async ({ name, session }) => [name, await engineSettingsOf(session)] as const),
  );
  return new Map(
    found.filter((each): each is readonly [string, EngineSettings] => each[1] !== undefined),
  );
}

/**
 * Returns a dockerd setting from the command line or from daemon.json. The two cannot conflict,
 * because dockerd refuses to start if a setting is in both places.
 */
export function settingOf(
  { daemon, command = [] }: EngineSettings,
  name: string,
): string | undefined {
  const index = command.findIndex((word) => word === `--${name}` || word.startsWith(`--${name}=`));
  const word = command[index];
  if (word?.includes("=")) return word.slice(word.indexOf("=") + 1);
  const next = command[index + 1];
  if (word !== undefined) return next === undefined || next.startsWith("-") ? "true" : next;
  const value = daemon[name];
  return value === undefined ? undefined : String(value);
}

/**
 * True if the engine has live-restore enabled, so containers keep running while the engine
 * restarts.
 */
export const hasLiveRestore = (settings: EngineSettings): boolean =>
  settingOf(settings, "live-restore") === "true";

const strayThreadsMessage = (host: string): string =>
  `the engine of ${host} needs a restart, or it may fail to reach etcd and the other engines; ` +
  "Docker before 23.0 has this bug after the last container of an overlay network stops";

/** Returns the address that an engine advertises to the other engines in its cluster store. */
const advertisedBy = (settings: EngineSettings): string | undefined =>
  settingOf(settings, "cluster-advertise")?.split(":")[0];

/**
 * Returns the hosts whose engines are in a different gossip group than the first engine that has a
 * cluster store. Separate gossip groups exchange no information, so containers on an overlay
 * network cannot reach each other across groups.
 */
export function hostsInOtherGossipGroups(engines: ReadonlyMap<string, EngineSettings>): string[] {
  const [first, ...others] = [...engines].filter(([, { met }]) => met.length > 0);
  if (!first) return [];
  const [, firstEngine] = first;
  const firstAddress = advertisedBy(firstEngine);
  return others
    .filter(([, { met }]) => firstAddress !== undefined && !met.includes(firstAddress))
    .filter(([, settings]) => !firstEngine.met.includes(advertisedBy(settings) ?? ""))
    .map(([host]) => host);
}

const splitGossipMessage = (host: string): string =>
  `the engine of ${host} has not discovered all other engines of its cluster store, ` +
  "so its containers on overlay networks cannot reach containers on those engines; " +
  "an engine joins the other engines only at startup";

/**
 * Returns, by host, the reasons why running engines may be unable to reach each other: dockerd
 * threads stuck in a deleted network namespace (sometimes harmless), and gossip groups that have
 * not discovered each other.
 */
export function gossipProblems(
  engines: ReadonlyMap<string, EngineSettings>,
): ReadonlyMap<string, readonly string[]> {
  const separatedHosts = hostsInOtherGossipGroups(engines);
  const problemsByHost = new Map<string, readonly string[]>();
  for (const [host, settings] of engines) {
    const problems: string[] = [];
    if (settings.strayThreads > 0) problems.push(strayThreadsMessage(host));
    if (separatedHosts.includes(host)) problems.push(splitGossipMessage(host));
    problemsByHost.set(host, problems);
  }
  return problemsByHost;
}

export const RESTART_CAUTION =
  "the restart stops all containers, including other people's, and removes those with --rm; those with a restart policy start again";

/**
 * Returns the fix that restarts an engine, with a caution about what the restart does to
 * containers. `needed` names the containers that must be running again after the restart.
 */
export function engineRestartAdvice(
  settings: EngineSettings | undefined,
  needed: readonly string[] = [],
): Advice {
  const { isUnit = false, pid, command } = settings ?? {};
  const keepsContainers = settings !== undefined && hasLiveRestore(settings);
  const caution = keepsContainers
    ? "containers keep running, because live-restore is on"
    : RESTART_CAUTION;
  if (!isUnit && pid !== undefined && command !== undefined) {
    return {
      fix: sh`restart dockerd, which is the process ${pid} and was started as: ${command}`,
      caution,
    };
  }
  const start = keepsContainers || needed.length === 0 ? [] : [sh`docker start ${needed}`];
  return { fix: chainedWithAnd([sh`systemctl restart docker`, ...start]), caution };
}
