import { isAddress, isInside } from "../../internal/util/cidr.ts";

/** The address ranges from which Docker allocates subnets by default. */
const DEFAULT_POOLS = ["172.16.0.0/12", "192.168.0.0/16"];

/**
 * Returns the variable PEERS for subnets.sh: the addresses of other hosts that must stay reachable.
 * Addresses outside Docker's default pools are left out: no default bridge subnet can cover them,
 * and listing them would needlessly rerun the engines' setup scripts whenever a host is added.
 */
export const peerVariables = (addresses: readonly string[]): { PEERS: string } => ({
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
