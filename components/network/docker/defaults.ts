import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { FINGERPRINT } from "../../internal/pulumi/labels.ts";
import { hostAddress, withoutPrefix } from "../../internal/util/cidr.ts";
import { covers, sameItems } from "../../internal/util/covers.ts";
import { firstIpv6Host, type Pool } from "./pools.ts";

// The components explicitly set some defaults that `docker network create` leaves to the engine.
// For an imported network, the Docker provider sees each explicit default as a change, and would
// replace the network.

export type NetworkSettings = Partial<
  pulumi.Unwrap<Pick<docker.NetworkArgs, "ipamConfigs" | "options" | "labels">>
>;

const DEFAULT_OPTIONS = { "com.docker.network.enable_ipv6": "false", macvlan_mode: "bridge" };

/**
 * Returns the names of the docker.Network inputs for `ignoreChanges`: those that differ from an
 * existing network only in the defaults that the components add. An input that does not differ at
 * all is left out on purpose. If that input were ignored, Pulumi would not replace the network when
 * the resource that supplies the input is replaced.
 */
export function spelledOutDefaults(existing: NetworkSettings, wanted: NetworkSettings): string[] {
  const inputs: string[] = [];
  const hasOptions = covers({ ...DEFAULT_OPTIONS, ...existing.options }, wanted.options);
  if (hasOptions && !covers(existing.options, wanted.options)) inputs.push("options");

  const givenLabels = wanted.labels?.filter(({ label }) => label !== FINGERPRINT);
  const wantsFingerprint = givenLabels?.length !== wanted.labels?.length;
  if (hasOptions && wantsFingerprint && sameItems(existing.labels, givenLabels))
    inputs.push("labels");

  const pools = existing.ipamConfigs ?? [];
  const lacksGateway = pools.some(({ gateway }) => !gateway);
  if (lacksGateway && sameItems(pools.map(withGateway), wanted.ipamConfigs))
    inputs.push("ipamConfigs");
  return inputs;
}

/**
 * Fills in the default gateway of an address pool. Like Docker, this function uses the first host
 * address of the pool's IP range, or of its subnet if the pool has no range.
 */
function withGateway({ subnet = "", ipRange, gateway }: Pool): Pool {
  return { subnet, ipRange, gateway: gateway || firstAddress(subnet, ipRange || subnet) };
}

function firstAddress(subnet: string, range: string): string {
  if (subnet.includes(":")) return firstIpv6Host(subnet);
  const start = withoutPrefix(range);
  return start === withoutPrefix(subnet) ? hostAddress(subnet, 1) : start;
}
