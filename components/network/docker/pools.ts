import { Address6 } from "ip-address";
import { hostAddress, hostProblem, isInside, isPartOf } from "../../internal/util/cidr.ts";
import { reservedProblem } from "../../internal/util/ranges.ts";

export interface NetworkSubnets {
  readonly subnet?: string | undefined;
  readonly gateway?: string | undefined;
  readonly ipRange?: string | undefined;
  readonly ipv6?: string | undefined;
}

/** One subnet of a network, in the form that the Docker provider's `ipamConfigs` takes. */
export type Pool = Omit<NetworkSubnets, "ipv6">;

export function poolProblem({
  subnet,
  gateway,
  ipRange,
  ipv6,
}: NetworkSubnets): string | undefined {
  if (subnet === undefined) {
    const options = Object.entries({ gateway, ipRange, ipv6 });
    const givenOption = options.find(([, value]) => value !== undefined);
    return givenOption && `${givenOption[0]} needs a subnet`;
  }
  const problem =
    reservedProblem(subnet) ?? (gateway === undefined ? hostProblem(subnet, 1) : undefined);
  if (problem !== undefined) return problem;
  if (gateway !== undefined && !isInside(subnet, gateway))
    return `expected a host address in ${subnet}, got ${gateway}`;
  if (ipRange !== undefined && !isPartOf(subnet, ipRange))
    return `expected a range within ${subnet}, got ${ipRange}`;
  return ipv6 === undefined ? undefined : ipv6Problem(ipv6);
}

function ipv6Problem(text: string): string | undefined {
  if (!text.includes("/") || !Address6.isValid(text)) {
    return `expected an IPv6 subnet such as fd00:1::/64, got ${JSON.stringify(text)}`;
  }
  const block = new Address6(text);
  const shown = `${block.startAddress().correctForm()}${block.subnet}`;
  return shown === text ? undefined : `expected the IPv6 subnet written as ${shown}, got ${text}`;
}

/** Returns a network's address pools, or undefined if the engine is to choose the subnet. */
export function poolsOf({ subnet, gateway, ipRange, ipv6 }: NetworkSubnets): Pool[] | undefined {
  if (subnet === undefined) return undefined;
  const ipv4Pool: Pool = {
    subnet,
    gateway: gateway ?? hostAddress(subnet, 1),
    ...(ipRange !== undefined && { ipRange }),
  };
  if (ipv6 === undefined) return [ipv4Pool];
  return [ipv4Pool, { subnet: ipv6, gateway: firstIpv6Host(ipv6) }];
}

export const firstIpv6Host = (block: string): string =>
  Address6.fromBigInt(new Address6(block).startAddress().bigInt() + 1n).correctForm();
