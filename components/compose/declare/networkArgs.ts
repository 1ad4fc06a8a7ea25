import { nonEmptyOrUndefined } from "../../internal/util/lists.ts";
import type { BridgeNetworkArgs } from "../../network/BridgeNetwork.ts";
import { activePoolsOf, composeSubnetsOf, isPlainBridge } from "../model/subnets.ts";
import type { PlannedNetwork } from "../plan/types.ts";

/**
 * Converts a Compose network on one host into the arguments of a `BridgeNetwork`. Every driver uses
 * this component, so that a change of the driver is a replacement, which frees the name first.
 */
export function networkArgs(
  { name, declared }: PlannedNetwork,
  siteLabels: Readonly<Record<string, string>>,
): BridgeNetworkArgs {
  const common = {
    networkName: name,
    internal: declared.internal,
    options: declared.driver_opts,
    labels: { ...declared.labels, ...siteLabels },
  };
  if (isPlainBridge(declared)) return { ...common, ...composeSubnetsOf(declared) };
  const pools = activePoolsOf(declared).map(({ subnet, gateway, ip_range, aux_addresses }) => ({
    subnet,
    gateway,
    ipRange: ip_range,
    auxAddress: aux_addresses,
  }));
  const providerInputs = {
    driver: declared.driver ?? "bridge",
    ipv6: declared.enable_ipv6,
    ipamDriver: declared.ipam?.driver,
    ipamOptions: declared.ipam?.options,
    ipamConfigs: nonEmptyOrUndefined(pools),
  };
  return { ...common, providerInputs };
}
