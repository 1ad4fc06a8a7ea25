import { isIPv4 } from "node:net";
import { type Finding, problem, sh } from "../../../components/internal/index.ts";
import { changeMount } from "../../hosts/etc/read.ts";
import { addressesInHosts, EMBEDDED_DNS, type Resolver, resolverOf } from "../../hosts/resolver.ts";
import { hostOfContainer } from "../trace/containers.ts";
import type { PathEndpoint } from "../trace/ends.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { gossipFaults } from "./causes/betweenHosts.ts";
import { flushedDnsRules, staleNameServer } from "./causes/nameServers.ts";
import {
  DOCKER_HOST_ALIAS,
  hostNameMissing,
  likeliestContainerNamed,
  unknownName,
  unresolvedContainerFaults,
  wrongNameServerFaults,
} from "./causes/names.ts";
import { networkIsolationFaults } from "./causes/networks.ts";
import { judgeFilePermissions } from "./causes/permissions.ts";
import { connectAdvice } from "./causes/targets.ts";
import { probeTimeoutSecOf } from "./experiment.ts";
import { firstFindingsOf } from "./firstOf.ts";
import { dnsProbe, type ProbeAnswer } from "./probes.ts";
import { type Diagnosis, investigate, mergeDiagnoses } from "./reach.ts";
import { resolveWithSearchDomains } from "./search.ts";

/**
 * The longest wait for a DNS reply. It must stay below the 10-second timeout for commands on a
 * host.
 */
const LONGEST_WAIT_SEC = 9;

export interface ResolvedName extends Diagnosis {
  /** The IPv4 and IPv6 addresses of the name. Empty if the lookup found a problem. */
  readonly addresses: readonly string[];
}

/**
 * Resolves a name as the sender's programs do, first in /etc/hosts and then with the sender's name
 * servers. If the lookup fails, diagnoses the cause.
 */
export async function lookUp(
  graph: NamespaceGraph,
  from: PathEndpoint,
  name: string,
): Promise<ResolvedName> {
  const resolver = await resolverOf(from.netns.host.session, from.container);
  const listed = addressesInHosts(resolver.hosts.text, name);
  const file = listed.length > 0 ? resolver.hosts : resolver.settings;
  const permissions = await judgeFilePermissions(from, file);
  if (permissions.faults.length > 0) return { ...mergeDiagnoses(permissions), addresses: [] };
  const resolved = await lookUpAsRoot(graph, from, name, resolver, listed);
  return { ...mergeDiagnoses(resolved, permissions), addresses: resolved.addresses };
}

/** `listed` are the name's addresses in /etc/hosts. */
async function lookUpAsRoot(
  graph: NamespaceGraph,
  from: PathEndpoint,
  name: string,
  resolver: Resolver,
  listed: readonly string[],
): Promise<ResolvedName> {
  const { host } = from.netns;
  const known = (
    addresses: readonly string[],
    how = "",
    more: Partial<Diagnosis> = {},
  ): ResolvedName => ({
    ...mergeDiagnoses(
      { rows: [["name", `${from.name} knows ${name} as ${addresses.join(", ")}${how}`]] },
      more,
    ),
    addresses: more.faults?.length ? [] : addresses,
  });
  if (listed.length > 0) return known(listed, ", by /etc/hosts");

  const ask = (wanted: string, patienceSec: number) =>
    resolveWithSearchDomains(wanted, resolver, (server, each) =>
      bothFamilies(from, server, each, patienceSec),
    );
  const { container } = from;
  const meant = container && (await likeliestContainerNamed(graph, from, name));
  const answer = await ask(name, probeTimeoutSecOf(graph));
  const { addresses = [], name: found = name } = answer;
  const ownResolver = meant
    ? [`a program with its own resolver, which must ask ${EMBEDDED_DNS}`]
    : [];
  if (addresses.length > 0 && found === name)
    return known(addresses, "", { untested: ownResolver });
  if (addresses.length > 0) {
    const { addresses: alone = [] } = await ask(`${name}.`, probeTimeoutSecOf(graph));
    const what =
      `with ndots:${resolver.ndots}, ${from.name} finds ${found} in ` +
      `its search domains before ${name}, which is ${alone.join(", ")}`;
    const isHidden = alone.length > 0 && !alone.some((each) => addresses.includes(each));
    const faults = isHidden ? [problem("name-search", what, connectAdvice(sh`${name}.`))] : [];
    return known(addresses, `, as ${found}`, {
      faults,
      untested: [`whether ${found} is the machine that you mean`],
    });
  }

  const unknown = await unknownName(graph, from, name);
  const failed = (why: Partial<Diagnosis>): ResolvedName => ({
    ...mergeDiagnoses({ rows: [["name", `${name} does not resolve in ${from.name}`]] }, why),
    addresses: [],
  });
  const stale = async () => (meant ? [] : staleNameServer(graph, from, resolver, name));
  const faults = await firstFindingsOf(
    () =>
      container && name === DOCKER_HOST_ALIAS
        ? hostNameMissing(graph, from, container, resolver.hosts)
        : [],
    () => (answer.ok ? [] : flushedDnsRules(graph, from, resolver)),
    () => (meant ? unresolvedContainerFaults(graph, from, name, meant) : []),
    () => (meant ? wrongNameServerFaults(from, resolver) : []),
    async () => (meant ? gossipFaults(host, await hostOfContainer(graph, host, meant)) : []),
    () => (answer.addresses ? stale() : []),
    () => (answer.addresses || (unknown.fix && !meant) ? [unknown] : []),
    () => (meant ? [] : networkIsolationFaults(graph, from.netns, undefined)),
  );
  if (faults.length > 0) return failed({ faults });
  // Retry with a longer timeout: Docker's DNS server waits four seconds for a dead upstream server
  // before it tries the next server.
  const [late, failure] = await Promise.all([
    ask(
      name,
      Math.max(2 * probeTimeoutSecOf(graph), Math.min(resolver.timeoutSec, LONGEST_WAIT_SEC)),
    ),
    serverFailure(graph, from, resolver, name, answer),
  ]);
  if (late.addresses?.length)
    return known(late.addresses, "", {
      untested: [
        "clients with a short timeout: the lookup takes seconds, as if a name server were down",
      ],
    });
  const outdated = await stale();
  if (outdated.length > 0) return failed({ faults: outdated });
  return failed(late.addresses ? { faults: [unknown] } : failure);
}

/**
 * Queries a name server for both the A and AAAA records of a name. Only the A query decides whether
 * the server works, because Docker's DNS server forwards some AAAA queries upstream even for names
 * that it knows.
 */
async function bothFamilies(
  { netns }: PathEndpoint,
  server: string,
  name: string,
  patienceSec: number,
): Promise<ProbeAnswer> {
  const [four, { addresses = [] }] = await Promise.all([
    dnsProbe(server, name).send(netns, patienceSec),
    dnsProbe(server, name, "AAAA").send(netns, patienceSec),
  ]);
  return four.addresses
    ? { ...four, addresses: [...new Set([...four.addresses, ...addresses])] }
    : four;
}

/**
 * Diagnoses the name server that failed a lookup: either the sender's first name server, or the
 * upstream server to which Docker's DNS server forwards.
 */
async function serverFailure(
  graph: NamespaceGraph,
  from: PathEndpoint,
  resolver: Resolver,
  name: string,
  answer: ProbeAnswer,
): Promise<Partial<Diagnosis>> {
  const { netns, container } = from;
  const {
    servers: [first],
    settings,
  } = resolver;
  const forwards =
    first === EMBEDDED_DNS &&
    container &&
    (await dnsProbe(first, container.name).send(netns, probeTimeoutSecOf(graph))).ok;
  // The upstream server of Docker's DNS is known only if the container was created with --dns.
  // Otherwise the engine chooses the server from several configuration files.
  const server = forwards ? container.details.dns[0] : first;
  // --dns has no effect on a resolv.conf that the user mounted, so the fix must change the mount.
  const fix =
    container &&
    (settings.copy === undefined && first !== EMBEDDED_DNS
      ? changeMount(settings, container, sh`it needs a nameserver that answers`)
      : sh`create ${container.name} again with --dns ADDRESS, or set dns in /etc/docker/daemon.json`);
  const failing: Finding = problem(
    "name-upstream",
    `the name server ${server ?? "of the host"} does not ` +
      `resolve ${name} for ${from.name} (${answer.result})`,
    fix,
  );
  if (server === undefined || !isIPv4(server)) return { faults: [failing] };
  const found = await investigate(graph, netns, undefined, dnsProbe(server, name), answer);
  const causes = found.faults.filter((each) => each.fix !== undefined);
  return {
    ...found,
    faults: await firstFindingsOf(
      () => causes,
      () => wrongNameServerFaults(from, resolver),
      () => [failing],
    ),
  };
}
