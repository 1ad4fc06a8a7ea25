import type { PlannedNetwork } from "../plan/types.ts";
import type { Survey } from "../review/types.ts";

/** The subnet's own address, the broadcast address, and the gateway. */
const RESERVED_ADDRESSES = 3;

/**
 * Tells whether the surveyed engines use all addresses of an overlay. No engine reports a full
 * overlay: an attachment only times out, as it does without a manager.
 */
export function isOverlayFull(
  { name, declared }: Pick<PlannedNetwork, "name" | "declared">,
  surveys: readonly Pick<Survey, "containers">[],
): boolean {
  const endpointsByHost = surveys
    .map(({ containers }) => containers.map((each) => each.NetworkSettings.Networks?.[name]))
    .map((endpoints) => endpoints.filter((endpoint) => endpoint?.IPAddress))
    .filter((endpoints) => endpoints.length > 0);
  const endpoints = endpointsByHost.flat();
  const [pool] = declared.ipam?.config ?? [];
  const prefixLength = Number(pool?.ip_range?.split("/")[1] ?? endpoints[0]?.IPPrefixLen ?? 0);
  // Each engine with a container on the overlay takes an address for its load balancer.
  const usedAddresses = RESERVED_ADDRESSES + endpointsByHost.length + endpoints.length;
  return usedAddresses >= 2 ** (32 - prefixLength);
}
