import { isIPv4 } from "node:net";
import {
  allowTrafficCaveat,
  allowTrafficCommand,
  type Chain,
  type ChainOwner,
  moveToDockerZoneCommand,
} from "../../../components/host/index.ts";
import { type Advice, type Shell, sh } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import { commandIn, type Netns } from "../../hosts/netns.ts";
import type { FirewallTraversal } from "../trace/firewall.ts";
import type { Nic } from "../trace/namespaceGraph.ts";
import { type Flow, flowInWords, isLoopback } from "../trace/path.ts";
import { sysctlAdvice, temporaryAdvice } from "./lasting.ts";

// Builds every fix that allows traffic which was blocked before. Each function returns the fix
// together with a caution about what the fix exposes, so that no diagnosis can omit the caution.

/**
 * A published port: the address and port on the host, and the container port (`inside`) that they
 * forward to.
 */
export interface PortMapping {
  readonly address: string;
  readonly port: number;
  readonly inside: number;
  readonly protocol: string;
}

export function publishPortAdvice(
  { name }: Container,
  { address, port, inside, protocol }: PortMapping,
): Advice {
  const suffix = protocol === "udp" ? "/udp" : [];
  return {
    fix: sh`create ${name} again with --publish ${address}:${port}:${inside}${suffix}`,
    caution: `${clientsOf(address)} could then connect to port ${inside} of ${name}`,
  };
}

/** Publishes a port beside a publication that other clients may be using. */
export function extraPortAdvice(container: Container, mapping: PortMapping): Advice {
  const { fix, caution } = publishPortAdvice(container, mapping);
  return { fix: sh`${fix} in addition to its present ports`, caution };
}

function clientsOf(address: string): string {
  if (address === "0.0.0.0" || address === "::") return "whoever reaches this host";
  return isLoopback(address) ? "every user of this host" : `whoever reaches ${address}`;
}

/** The service must keep its `present` address, at which other clients may reach the service. */
export function listenAddressAdvice(
  { kind, name }: Netns,
  address: string,
  present: string,
): Advice {
  const coversPresent = address === "0.0.0.0" && isIPv4(present);
  const fix = coversPresent
    ? sh`make the service listen on ${address}`
    : sh`make the service listen on ${address} in addition to ${present}`;
  if (kind === "host") return { fix, caution: `${clientsOf(address)} could then connect` };
  const isLocal = address !== "0.0.0.0" && isLoopback(address);
  return {
    fix,
    caution: `${isLocal ? "every program in" : "whoever reaches"} ${name} could then connect`,
  };
}

export const joinNetworkAdvice = (fix: Shell): Advice => ({
  fix,
  caution: "a container that joins a network reaches all others on it, and they reach it",
});

export const newSharedNetworkAdvice = (fix: Shell, from: Netns, to: Netns): Advice => ({
  fix,
  caution: `the fix opens all ports of ${from.name} and ${to.name} to each other`,
});

export const outsideAccessAdvice = (fix: Shell, { name }: Netns): Advice => ({
  fix,
  caution: `on another network, ${name} could reach any address`,
});

export const useDockerDnsAdvice = (fix: Shell, sender: string): Advice => ({
  fix,
  caution:
    `with Docker's server, all lookups of ${sender} go to the name servers ` +
    "of its host and bypass any VPN or DNS filter",
});

export const useProxyAdvice = ({ name }: Container, url: string): Advice => ({
  fix: sh`create ${name} again with --env http_proxy=${url} --env https_proxy=${url}`,
  caution:
    `the proxy then gets all HTTP requests of ${name}, ` +
    "also those for other containers unless no_proxy lists them",
});

/**
 * Returns a fix that admits one flow through a firewall, by an exception that takes effect before
 * the chain's existing rules.
 */
export function admitFlowAdvice(
  { netns, hops }: FirewallTraversal,
  owner: ChainOwner | undefined,
  chain: Chain,
  flow: Flow,
): Advice {
  const isKillSwitch = netns.kind === "container" && chain.hook === "output";
  const exposure = isKillSwitch
    ? "if the rule is a VPN's kill switch, check the tunnel first; with the fix, " +
      `${flowInWords(flow)} leaves by ${hops.at(-1)?.device.name} without the VPN`
    : `the fix admits ${flowInWords(flow)}, and nothing else`;
  const { fix, caution } = temporaryAdvice(netns, "rule", allowTrafficCommand(owner, chain, flow));
  const remark = owner ? allowTrafficCaveat(owner, chain, flow) : caution;
  return { fix, caution: remark === undefined ? exposure : `${exposure}; ${remark}` };
}

const exposing = (exposure: string, { fix, caution }: Advice): Advice => ({
  fix,
  caution: `${exposure}; ${caution}`,
});

export const dockerZoneAdvice = (host: Netns, bridge: string): Advice => ({
  fix: commandIn(host, moveToDockerZoneCommand(bridge)),
  caution:
    `in the zone docker, all containers on ${bridge} ` +
    `reach the outside and every port of ${host.name}`,
});

export const enableForwardingAdvice = (router: Netns, setting: string): Advice =>
  exposing(
    `${router.name} then also forwards its neighbours' packets, unless its firewall drops them`,
    sysctlAdvice(router, setting, "1"),
  );

export const endPortIsolationAdvice = ({ netns, device }: Nic): Advice => ({
  fix: commandIn(netns, sh`bridge link set dev ${device.name} isolated off`),
  caution: `all other ports of ${device.master} then reach ${device.name}`,
});

/**
 * A route that bypasses a VPN tunnel. The route goes into the routing table that currently sends
 * the packets into the tunnel.
 */
export interface TunnelBypassRoute {
  readonly destination: string;
  readonly gateway: string;
  readonly device: string;
  readonly table: string | undefined;
}

export function bypassTunnelAdvice(
  tunnel: Nic,
  { destination, gateway, device, table = "main" }: TunnelBypassRoute,
): Advice {
  const command = sh`ip route add ${destination} via ${gateway} dev ${device} table ${table}`;
  return exposing(
    `with the fix, all packets to ${destination} bypass ${tunnel.device.name}`,
    temporaryAdvice(tunnel.netns, "network", command),
  );
}

/**
 * Returns a rule that keeps a subnet out of a routing table. Unlike a route in that table, the rule
 * overwrites nothing, and wins however specific the table's routes are. Without a priority, the
 * kernel puts the rule before the existing rules.
 */
export const bypassTableAdvice = (netns: Netns, subnet: string, table: string): Advice =>
  exposing(
    `with the fix, all packets to ${subnet} bypass the routing table ${table}, ` +
      "unless a VPN that reconnects puts its rules first",
    temporaryAdvice(netns, "network", sh`ip rule add to ${subnet} lookup main`),
  );

export const sourceNatAdvice = ({ netns, device }: Nic, source: string, address: string): Advice =>
  exposing(
    `with the fix, other machines see the container's packets as coming from ${address}`,
    temporaryAdvice(
      netns,
      "rule",
      sh`iptables -t nat -I POSTROUTING -s ${source} -o ${device.name} -j SNAT --to-source ${address}`,
    ),
  );
