import { isPublic, PRIVATE } from "../../components/lib/util/ranges.ts";
import { describedLab } from "../labs/index.ts";
import { EVERY_ADDRESS } from "./fields.ts";
import { hostsOf } from "./placement.ts";
import { allReservations } from "./reservations.ts";
import type { Config } from "./resolved.ts";

/** Warnings about settings with public addresses, one sentence each. */
export function publicAddresses(config: Config): string[] {
  const { labs, settings, hosts, publishAddress } = config;
  const reservations = allReservations(config);
  const used = labs.flatMap((lab) =>
    Object.entries(describedLab(lab).uses?.(settings[lab]) ?? {}).flatMap(([key, values]) =>
      values.map((value) => ({ setting: `${lab}.${key}`, value })),
    ),
  );
  const onAllHosts = labs.some((lab) => hostsOf(config, lab) === "all");
  return [
    ...[...reservations.flatMap(({ subnets }) => subnets), ...used]
      .filter(({ value }) => isPublic(value))
      .map(
        ({ setting, value }) =>
          `${setting}: ${value} is public, and would hide Internet hosts with the same addresses; the private ranges are ${PRIVATE.join(", ")}`,
      ),
    ...(onAllHosts ? hosts : [])
      .filter(({ address, gone }) => isPublic(address) && !gone)
      .map(
        ({ name, address }) =>
          `hosts.${name}.address: ${address} is public, and overlay networks and etcd without TLS neither encrypt nor authenticate; let only the other hosts through its firewall`,
      ),
    ...(reservations.some(({ ports }) => ports.length > 0) && isPublic(publishAddress)
      ? [
          `publishAddress: ${publishAddress} is public, and every host that reaches it can use the published ports`,
        ]
      : []),
    ...swarmPort({ labs, settings, hosts, publishAddress }),
  ];
}

/**
 * Whether the lab `swarm` publishes its port: Swarm mode does that on all addresses of a host
 * (moby: PortConfig has no address). Practice nodes are reached only from this host.
 */
export const isSwarmPublished = (publishAddress: string, onPracticeNodes: boolean): boolean =>
  onPracticeNodes || publishAddress === EVERY_ADDRESS;

function swarmPort({
  labs,
  settings,
  hosts,
  publishAddress,
}: Pick<Config, "labs" | "settings" | "hosts" | "publishAddress">) {
  const { port, services } = settings.swarm;
  const names = hosts.flatMap(({ name, gone }) => (gone ? [] : [name]));
  if (!labs.includes("swarm") || !services || isSwarmPublished(publishAddress, names.length === 0))
    return [];
  return [
    `swarm.port: ${port} of ${names.join(", ")} is not published, because Swarm mode would do that on all addresses and publishAddress ` +
      `is ${publishAddress}; set publishAddress: ${EVERY_ADDRESS}, and let only trusted clients through the hosts' DOCKER-USER chain`,
  ];
}
