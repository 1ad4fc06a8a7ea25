import { Address6 } from "ip-address";
import type { NetworkSubnets } from "../../network/docker/pools.ts";
import type { Network, Pool } from "./types.ts";

export const isIpv6Pool = ({ subnet = "" }: Pool): boolean => subnet.includes(":");

/** Writes an IPv6 address or subnet as the engine reports it. Leaves any other text unchanged. */
export function canonicalAddress(text: string): string {
  if (!Address6.isValid(text)) return text;
  const address = new Address6(text);
  return address.startAddress().correctForm() + (text.includes("/") ? address.subnet : "");
}

/** Returns the pools that take effect. An IPv6 pool has no effect while IPv6 is off. */
export const activePoolsOf = ({ ipam, enable_ipv6 }: Network): Pool[] =>
  (ipam?.config ?? [])
    .filter((pool) => enable_ipv6 || !isIpv6Pool(pool))
    .map((pool) => ({ ...pool, subnet: pool.subnet && canonicalAddress(pool.subnet) }));

/** Returns the first IPv4 and IPv6 subnets of a Compose network. */
export function composeSubnetsOf(network: Network): NetworkSubnets {
  const pools = activePoolsOf(network);
  const ipv4 = pools.find((pool) => !isIpv6Pool(pool));
  return {
    subnet: ipv4?.subnet,
    gateway: ipv4?.gateway,
    ipRange: ipv4?.ip_range,
    ipv6: pools.find(isIpv6Pool)?.subnet,
  };
}

/** True if a network is a bridge, and {@link composeSubnetsOf} describes all of its addresses. */
export function isPlainBridge(network: Network): boolean {
  const { driver = "bridge", enable_ipv6, ipam = {} } = network;
  if (driver !== "bridge" || (ipam.driver ?? "default") !== "default" || ipam.options) return false;
  const pools = activePoolsOf(network);
  const hasOptions = (pool: Pool) =>
    pool.aux_addresses || (isIpv6Pool(pool) && (pool.gateway || pool.ip_range));
  if (pools.some(hasOptions)) return false;
  if (!enable_ipv6) return pools.length <= 1;
  return pools.length === 2 && pools.filter(isIpv6Pool).length === 1;
}
