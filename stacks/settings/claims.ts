import { overlaySubnetOf } from "./names.ts";
import { overlayOf, publishAddressOn } from "./placement.ts";
import { etcdPorts, reservationsOn, swarmPorts } from "./reservations.ts";
import type { Config } from "./resolved.ts";

/** Something that an environment needs on one of the user's hosts, and another may hold. */
export interface Claim {
  readonly kind: "name" | "subnet" | "port" | "etcd" | "role" | "pool" | "store";
  /** A name is `KIND/NAME`, and a published port is `ADDRESS:PORT`. */
  readonly value: string;
  /** The setting to change if the claim clashes. */
  readonly setting: string;
}

export const claimId = ({ kind, value }: Claim): string => `${kind}/${value}`;

export function claimsOn(config: Config, host: string): Claim[] {
  const { names, subnets, ports } = reservationsOn(config, host);
  const address = publishAddressOn(config, host);
  const claims: Claim[] = [];
  for (const { setting, value } of etcdPorts(config))
    claims.push({ kind: "etcd", value: String(value), setting });
  for (const { setting, value } of [...ports, ...swarmPorts(config)])
    claims.push({ kind: "port", value: `${address}:${value}`, setting });
  for (const { setting, value } of subnets) claims.push({ kind: "subnet", value, setting });
  for (const value of names) claims.push({ kind: "name", value, setting: "hosts" });
  return [...claims, ...overlayClaims(config, host)];
}

function overlayClaims(config: Config, host: string): Claim[] {
  const lab = overlayOf(config.labs);
  if (lab === undefined) return [];
  const network = overlaySubnetOf(config, lab);
  const subnet: Claim = { kind: "subnet", value: network, setting: `${lab}.network` };
  if (lab === "overlay") return [subnet, { kind: "store", value: "etcd", setting: "labs" }];

  const { managers, pool } = config.settings.swarm;
  const index = config.hosts.findIndex(({ name }) => name === host);
  const role = index < managers ? "manager" : "worker";
  const claims: Claim[] = [subnet, { kind: "role", value: role, setting: "swarm.managers" }];
  if (index === 0) claims.push({ kind: "pool", value: pool, setting: "swarm.pool" });
  return claims;
}
