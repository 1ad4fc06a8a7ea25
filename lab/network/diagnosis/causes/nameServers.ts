import { isIPv4 } from "node:net";
import { rulePathsIn } from "../../../../components/host/index.ts";
import {
  chainedWithAnd,
  type Finding,
  isEngineNetwork,
  problem,
  sh,
  withHostInFixes,
} from "../../../../components/internal/index.ts";
import { type Container, sharesContainerNetwork } from "../../../hosts/containers.ts";
import { engineSettingsOf, settingOf } from "../../../hosts/engineSettings.ts";
import { LabError } from "../../../hosts/errors.ts";
import { firewallIn } from "../../../hosts/firewall/read.ts";
import type { Netns } from "../../../hosts/netns.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import {
  EMBEDDED_DNS,
  type Resolver,
  readResolvConf,
  resolverOf,
} from "../../../hosts/resolver.ts";
import { decode } from "../../capture/decode.ts";
import { startTcpdump } from "../../capture/tcpdump.ts";
import type { PathEndpoint } from "../../trace/ends.ts";
import type { NamespaceGraph } from "../../trace/namespaceGraph.ts";
import { isLoopback } from "../../trace/path.ts";
import { probeTimeoutSecOf } from "../experiment.ts";
import { dnsProbe } from "../probes.ts";
import { resolveWithSearchDomains } from "../search.ts";

/** The address of systemd-resolved's stub server, and the file that lists its upstream servers. */
const RESOLVED = { stub: "127.0.0.53", file: "/run/systemd/resolve/resolv.conf" };

/**
 * Reports a container that still uses its host's previous name server. Docker copies the host's
 * name servers only when a container starts. Reports nothing unless the host's current server
 * resolves the name.
 */
export async function staleNameServer(
  graph: NamespaceGraph,
  from: PathEndpoint,
  own: Resolver,
  name: string,
): Promise<Finding[]> {
  const { container, netns } = from;
  if (!container || !(await inheritsServers(netns, container, own))) return [];
  const current = await ignoreProbeError(resolverAfterRestart(netns, own));
  const [server] = current?.servers ?? [];
  if (!current || server === undefined || !isIPv4(server)) return [];
  const old =
    own.servers[0] === EMBEDDED_DNS ? await upstreamServers(graph, netns, own, name) : own.servers;
  if (old.length === 0 || old.includes(server)) return [];

  const asker = isLoopback(server) ? (await graph.hostNamespaces(netns.host)).root : netns;
  const { addresses = [] } = await resolveWithSearchDomains(
    name,
    { ...current, servers: [server] },
    (_, candidate) => dnsProbe(server, candidate).send(asker, probeTimeoutSecOf(graph)),
  );
  if (addresses.length === 0) return [];
  const what =
    `${from.name} still asks the name server ${old.join(", ")}; ` +
    `its host now asks ${server}, which knows ${name}`;
  const caution =
    `the restart interrupts ${from.name}, ` +
    "and Docker reads the host's name servers again only at the next start";
  return withHostInFixes(netns.host.on, [
    problem("name-stale", what, { fix: sh`docker restart ${container.name}`, caution }),
  ]);
}

/** Docker's name server listens on a random port, to which NAT rules in the container lead. */
export async function flushedDnsRules(
  graph: NamespaceGraph,
  { netns, container }: PathEndpoint,
  { servers }: Resolver,
): Promise<Finding[]> {
  if (!container || servers[0] !== EMBEDDED_DNS) return [];
  const owner = netns.containers.find((each) => !sharesContainerNetwork(each));
  if (!owner || Object.keys(owner.addresses).every(isEngineNetwork)) return [];
  const firewall = await ignoreProbeError(firewallIn(netns));
  // Without iptables' table nat, the rules may be in a table of nftables that could not be read.
  if (!firewall || !(firewall.hasNftables || firewall.chains.some(({ table }) => table === "nat")))
    return [];
  const rewrites = rulePathsIn(firewall)
    .filter(({ trail, rule }) => [...trail, rule].some(({ text }) => text.includes(EMBEDDED_DNS)))
    .map(({ rule }) => rule.target);
  if (rewrites.includes("DNAT") && rewrites.includes("SNAT")) return [];
  // The rules may be in a backend that the host cannot list. Docker answers for a container's name
  // without asking another server, so an answer proves that the rules work.
  const answer = await dnsProbe(EMBEDDED_DNS, owner.name).send(netns, probeTimeoutSecOf(graph));
  if (answer.ok) return [];
  const what = `${owner.name} has lost the NAT rules for Docker's name server at ${EMBEDDED_DNS}`;
  const names = new Set([owner, ...netns.containers].map(({ name }) => name));
  const fix = chainedWithAnd([...names].map((name) => sh`docker restart ${name}`));
  const caution =
    `the restart interrupts ${owner.name}; a program that flushes the table nat at each start, ` +
    "as some VPN clients do, removes the rules again";
  return withHostInFixes(netns.host.on, [problem("name-rules", what, { fix, caution })]);
}

/** True if restarting the container would give it the current name servers of its host. */
async function inheritsServers(
  { host }: Netns,
  container: Container,
  { settings }: Resolver,
): Promise<boolean> {
  if (
    container.details.dns.length > 0 ||
    sharesContainerNetwork(container) ||
    settings.copy === undefined
  )
    return false;
  const engine = await engineSettingsOf(host.session);
  return engine !== undefined && settingOf(engine, "dns") === undefined;
}

/**
 * Returns the resolver settings that the container would get after a restart. Name servers on the
 * host's loopback are left out, unless the container uses the host's network or Docker's embedded
 * DNS server, because the container could not reach them.
 */
async function resolverAfterRestart({ host, kind }: Netns, own: Resolver): Promise<Resolver> {
  const resolver = await resolverOf(host.session);
  if (kind === "host" || own.servers[0] === EMBEDDED_DNS) return resolver;
  const hasStub = resolver.servers.join() === RESOLVED.stub;
  const listed = hasStub
    ? readResolvConf((await host.session.readOrUndefined(["cat", RESOLVED.file])) ?? "")
    : resolver;
  return { ...resolver, servers: listed.servers.filter((server) => !isLoopback(server)) };
}

/**
 * Returns the servers to which Docker's embedded DNS server forwards queries, or an empty list if
 * they are unknown. Docker 26 and newer list them in a comment in /etc/resolv.conf.
 */
async function upstreamServers(
  graph: NamespaceGraph,
  netns: Netns,
  { settings }: Resolver,
  name: string,
): Promise<string[]> {
  const [, listed] = /^# ExtServers: \[(.*)\]$/m.exec(settings.text) ?? [];
  if (listed === undefined) return watchForwarding(graph, netns, name);
  return listed.match(/\d+(\.\d+){3}/g) ?? [];
}

/**
 * Sends a query to Docker's embedded DNS server, and captures packets to learn which servers the
 * query is forwarded to.
 */
async function watchForwarding(
  graph: NamespaceGraph,
  netns: Netns,
  name: string,
): Promise<string[]> {
  const { host, enter, interfaces } = netns;
  const servers = new Set<string>();
  const listeners = interfaces
    .filter((device) => device.name !== "lo" && device.state === "up")
    .map((device) => {
      const tap = { name: device.name, on: host.on, enter, interface: device, isBrief: true };
      return startTcpdump(
        tap,
        graph.inventory.sshTo(host.on),
        "ip and udp dst port 53",
        ({ bytes, linkType }) => servers.add(decode(bytes, linkType).destination.address),
      );
    });
  try {
    await Promise.all(listeners.map(({ listening, ended }) => Promise.race([listening, ended])));
    await dnsProbe(EMBEDDED_DNS, name).send(netns, probeTimeoutSecOf(graph));
  } catch (error) {
    // If tcpdump cannot run, the servers that Docker's DNS forwards to stay unknown. Return an
    // empty list, so that the caller reports no finding.
    if (!(error instanceof LabError)) throw error;
  } finally {
    for (const listener of listeners) listener.stop();
    await Promise.allSettled(listeners.map(({ ended }) => ended));
  }
  return [...servers];
}
