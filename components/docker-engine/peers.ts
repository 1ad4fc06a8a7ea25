import { isAddress, isInside } from "../lib/cidr.ts";

/** The ranges from which an engine takes subnets by default. */
const DEFAULT_POOLS = ["172.16.0.0/12", "192.168.0.0/16"];

/**
 * The variable of subnets.sh. Other addresses are safe, and would only make its scripts run again
 * when a host is added.
 */
export const peerVariables = (addresses: readonly string[]): Record<string, string> => ({
  PEERS: addresses
    .filter(
      (address) => isAddress(address) && DEFAULT_POOLS.some((pool) => isInside(pool, address)),
    )
    .sort()
    .join(" "),
});

export function peersProblem(addresses: readonly string[]): string | undefined {
  const wrong = addresses.find((address) => !isAddress(address));
  return wrong === undefined
    ? undefined
    : `peers: expected an IPv4 address, got ${JSON.stringify(wrong)}`;
}
