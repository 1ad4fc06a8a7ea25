import { isIP } from "node:net";
import { Address6 } from "ip-address";
import { isInside } from "../../internal/util/cidr.ts";
import { poolProblem } from "../../network/docker/pools.ts";
import { aliasesOf, endpointInputs, membersOf, renamingLinks } from "../model/endpoints.ts";
import { networkKeysOf, replicasOf } from "../model/services.ts";
import { activePoolsOf, isIpv6Pool } from "../model/subnets.ts";
import type { ComposeModel, Network, Pool, Service } from "../model/types.ts";

// The rules of values.ts for networks, and for the names and addresses of services.

export function networkProblems(network: Network): string[] {
  const { driver = "bridge", external, enable_ipv4 } = network;
  if (external) return [];
  const advice = "Remove the key, or create the network first and mark it external: true";
  const problems: string[] = [];
  if (!["bridge", "macvlan", "ipvlan"].includes(driver))
    problems.push(`driver: ${driver} is not supported. ${advice}`);
  if (enable_ipv4 === false) problems.push(`enable_ipv4: false is not supported. ${advice}`);
  for (const pool of activePoolsOf(network)) {
    const problem = isIpv6Pool(pool) ? ipv6PoolProblem(pool) : ipv4PoolProblem(pool);
    if (problem !== undefined) problems.push(`ipam.config: ${problem}`);
  }
  return problems;
}

function ipv4PoolProblem({
  subnet,
  gateway,
  ip_range,
  aux_addresses = {},
}: Pool): string | undefined {
  if (subnet === undefined) return "expected a subnet in each entry";
  try {
    const outside = Object.values(aux_addresses).find((address) => !isInside(subnet, address));
    if (outside !== undefined) return `expected an address in ${subnet}, got ${outside}`;
    return poolProblem({ subnet, gateway, ipRange: ip_range });
  } catch (error) {
    return (error as Error).message;
  }
}

const isInIpv6Subnet = (subnet: string, address: string): boolean =>
  Address6.isValid(subnet) &&
  Address6.isValid(address) &&
  new Address6(address).isInSubnet(new Address6(subnet));

function ipv6PoolProblem({
  subnet = "",
  gateway,
  ip_range,
  aux_addresses = {},
}: Pool): string | undefined {
  if (!subnet.includes("/") || !Address6.isValid(subnet))
    return `expected an IPv6 subnet such as fd00:1::/64, got ${subnet}`;
  const parts = [gateway, ip_range, ...Object.values(aux_addresses)];
  const outside = parts.find((part) => part && !isInIpv6Subnet(subnet, part));
  return outside && `expected a part of ${subnet}, got ${outside}`;
}

/** The engine would refuse these addresses only after the old container is gone. */
export function endpointProblems(service: Service, name: string, model: ComposeModel): string[] {
  return networkKeysOf(service).flatMap((key) => {
    const { ipv6Address, linkLocalIps = [] } = endpointInputs(model, name, key);
    const network = model.networks?.[key] ?? { name: key };
    const subnets = network.external
      ? ["::/0"]
      : activePoolsOf(network).map(({ subnet = "" }) => subnet);
    const problems: string[] = [];
    if (ipv6Address && !subnets.some((subnet) => isInIpv6Subnet(subnet, ipv6Address)))
      problems.push(
        `ipv6_address: ${ipv6Address} is in no IPv6 subnet of the network's ipam.config`,
      );
    if (ipv6Address && replicasOf(service) > 1)
      problems.push("ipv6_address: several replicas cannot share an address. Remove the key");
    for (const address of linkLocalIps) {
      if (!isIP(address) || !/^(169\.254\.|fe[89ab])/i.test(address))
        problems.push(
          `link_local_ips: expected an address in 169.254.0.0/16 or fe80::/10, got ${address}`,
        );
    }
    return problems.map((problem) => `networks.${key}.${problem}`);
  });
}

export function linkProblems(service: Service, _: string, model: ComposeModel): string[] {
  const problems = renamingLinks(service.links).flatMap(({ target, alias }) => {
    const shared = networkKeysOf(service).filter((key) =>
      networkKeysOf(model.services[target] ?? {}).includes(key),
    );
    if (shared.length === 0)
      return `links: the alias ${alias} needs a network. Put this service on a network of ${target}`;
    // Every neighbor of the target sees the alias, beside the names on its own other networks.
    const neighbors = shared.flatMap((key) => membersOf(model, key));
    const visible = new Set(neighbors.flatMap(([, neighbor]) => networkKeysOf(neighbor)));
    const namesakes = [...visible].flatMap((key) => servicesCalled(model, alias, key));
    const other = namesakes.find((name) => name !== target);
    if (other === undefined) return [];
    return `links: ${alias} would name both ${target} and ${other}. Choose another alias`;
  });
  const { external_links = [], network_mode } = service;
  if (renamingLinks(external_links).length > 0 || (external_links.length > 0 && network_mode)) {
    problems.push(
      "external_links: not supported with an alias or with network_mode. " +
        "Join the container's network as an external network, and use the container's own name",
    );
  }
  return problems;
}

const servicesCalled = (model: ComposeModel, alias: string, key: string): string[] =>
  membersOf(model, key)
    .filter(([name, { container_name }]) =>
      [container_name, ...aliasesOf(model, name, key)].includes(alias),
    )
    .map(([name]) => name);

/** As in Docker, the option's value does not matter. A network on one host ignores the option. */
export const isEncrypted = ({ driver_opts = {} }: Network): boolean => "encrypted" in driver_opts;
