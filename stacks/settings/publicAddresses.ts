import { isPublic, PRIVATE } from "../../components/internal/index.ts";
import { describedLab } from "../labs/index.ts";
import { EVERY_ADDRESS } from "../values/fields.ts";
import { isSwarmPublished } from "../values/publishing.ts";
import { hostsOf } from "./placement.ts";
import { allReservations } from "./reservations.ts";
import type { Config } from "./resolved.ts";

/**
 * Returns a one-sentence warning for each setting that uses a public IP address or subnet, and for
 * a swarm port that is left unpublished.
 */
export function publicAddressWarnings(config: Config): string[] {
  const { labs, settings, hosts, publishAddress } = config;
  const reservations = allReservations(config);
  const used = labs.flatMap((lab) =>
    Object.entries(describedLab(lab).uses?.(settings[lab]) ?? {}).flatMap(([key, values]) =>
      values.map((value) => ({ setting: `${lab}.${key}`, value })),
    ),
  );
  const onAllHosts = labs.some((lab) => hostsOf(config, lab) === "all");

  const warnings: string[] = [];
  const reservedSubnets = reservations.flatMap(({ subnets }) => subnets);
  for (const { setting, value } of [...reservedSubnets, ...used]) {
    if (!isPublic(value)) continue;
    warnings.push(
      `${setting}: ${value} is public, and would hide Internet hosts with the same addresses; ` +
        `the private ranges are ${PRIVATE.join(", ")}`,
    );
  }
  for (const { name, address, gone } of onAllHosts ? hosts : []) {
    if (!isPublic(address) || gone) continue;
    warnings.push(
      `hosts.${name}.address: ${address} is public, so overlays need encryption, and etcd needs TLS; ` +
        "prefer a private address, with the public address as sshAddress",
    );
  }
  const publishesPorts = reservations.some(({ ports }) => ports.length > 0);
  if (publishesPorts && isPublic(publishAddress)) {
    warnings.push(
      `publishAddress: ${publishAddress} is public, ` +
        "and every host that reaches it can use the published ports",
    );
  }
  warnings.push(...swarmPortWarnings({ labs, settings, hosts, publishAddress }));
  return warnings;
}

function swarmPortWarnings({
  labs,
  settings,
  hosts,
  publishAddress,
}: Pick<Config, "labs" | "settings" | "hosts" | "publishAddress">): string[] {
  const { port, services } = settings.swarm;
  const names = hosts.filter(({ gone }) => !gone).map(({ name }) => name);
  if (!labs.includes("swarm") || !services || isSwarmPublished(publishAddress, names.length === 0))
    return [];
  return [
    `swarm.port: ${port} of ${names.join(", ")} is not published, because Swarm mode can only ` +
      `publish on all addresses and publishAddress is ${publishAddress}; ` +
      `set publishAddress: ${EVERY_ADDRESS}, ` +
      "and let only trusted clients through the hosts' DOCKER-USER chain",
  ];
}
