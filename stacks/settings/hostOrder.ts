import { MOST_HOSTS } from "./fields.ts";
import type { HostRecord } from "./hostRecord.ts";
import type { OwnHost } from "./hosts.ts";
import type { Config } from "./resolved.ts";

// The order of the setting `hosts` matters only for new hosts. The first creates the overlay
// network, and the first ones manage a swarm.

const NUMBERS = Array.from({ length: MOST_HOSTS }, (_, number) => number);

/**
 * The hosts in the order of the last `up`, with the numbers that they had. New ones follow, with
 * the lowest free numbers.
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
 * In a swarm the next hosts take the roles of one that is gone. The order is recorded, so they keep
 * them if it is rebuilt.
 */
export const withGoneLast = (config: Config): Config =>
  config.labs.includes("swarm")
    ? { ...config, hosts: config.hosts.toSorted((a, b) => Number(a.gone) - Number(b.gone)) }
    : config;

/**
 * An error message if a swarm would lose the host that has its volume and has created its network.
 */
export function firstHostProblem(
  { labs, hosts }: Pick<Config, "labs" | "hosts">,
  record: HostRecord,
): string | undefined {
  const first = record.swarmFirstHost;
  if (!labs.includes("swarm") || first === undefined || hosts.some(({ name }) => name === first))
    return undefined;
  return (
    `hosts: ${first} has the swarm's network and the data of its redis. Keep it in the list, with gone: true if it no longer exists, ` +
    "or discard the swarm first: npm start without swarm in labs"
  );
}
