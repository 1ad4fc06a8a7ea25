import type { NetworkSubnets } from "../network/pools.ts";
import type { Network } from "./model.ts";

/** Returns the subnets of a Compose network as arguments for `BridgeNetwork`. */
export function composeSubnetsOf({ ipam }: Network): NetworkSubnets {
  const pools = ipam?.config ?? [];
  const ipv4 = pools.find(({ subnet }) => !subnet?.includes(":"));
  const ipv6 = pools.find(({ subnet }) => subnet?.includes(":"));
  return {
    subnet: ipv4?.subnet,
    gateway: ipv4?.gateway,
    ipRange: ipv4?.ip_range,
    ipv6: ipv6?.subnet,
  };
}
