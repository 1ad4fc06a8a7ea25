import { MAX_HOSTS } from "../values/fields.ts";
import type { HostRecord } from "./hostRecord.ts";
import type { OwnHost } from "./hosts.ts";
import type { Config } from "./resolved.ts";

// Host order matters: the first host creates the overlay network, and the first hosts become a
// swarm's managers. Known hosts therefore keep the order recorded in the Pulumi state, and the
// order in the setting `hosts` applies only to new hosts.

const NUMBERS = Array.from({ length: MAX_HOSTS }, (_, number) => number);

/**
 * Returns the hosts in the order of the previous update, each with its recorded number. New hosts
 * come last and get the lowest unused numbers.
 */
export function inRecordedOrder(hosts: readonly OwnHost[], record: HostRecord): OwnHost[] {
  const order = [...record.hosts, ...hosts].map(({ name }) => name);
  const sorted = hosts.toSorted((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
  const kept = sorted.map(
    ({ name }) => record.hosts.find((recorded) => recorded.name === name)?.number,
  );
  const free = NUMBERS.filter((number) => !kept.includes(number));
  return sorted.map((host, index) => ({ ...host, number: kept[index] ?? free.shift() ?? index }));
}

/**
 * Moves hosts marked `gone` to the end of a swarm's host list, so that the following hosts take
 * over their roles. The new order is recorded in the Pulumi state, so the roles do not move back
 * when a gone host is rebuilt.
 */
export const withGoneLast = (config: Config): Config =>
  config.labs.includes("swarm")
    ? { ...config, hosts: config.hosts.toSorted((a, b) => Number(a.gone) - Number(b.gone)) }
    : config;

/**
 * Returns an error message if the settings remove the swarm's first host, which created the swarm's
 * network.
 */
export function firstHostProblem(
  { labs, hosts }: Pick<Config, "labs" | "hosts">,
  record: HostRecord,
): string | undefined {
  const first = record.swarmFirstHost;
  if (!labs.includes("swarm") || first === undefined || hosts.some(({ name }) => name === first))
    return undefined;
  return (
    `hosts: ${first} cannot be removed: that host created the swarm and its network. ` +
    "Keep the host in the list, with gone: true if it no longer exists, " +
    "or delete the swarm first: run npm start without swarm in labs"
  );
}
