import {
  CLOCK_FIX,
  clockOffset,
  DEFAULT_CERTIFICATE_DAYS,
  describeClockOffset,
  evenSizeWarning,
  rejectsNewCertificates,
} from "../../../components/etcd/index.ts";
import {
  answersAbout,
  guardDrops,
  hostPortsOf,
  isClusterLab,
  managerOf,
  type NeededPort,
  PEERS_SCRIPT,
  readFirewall,
  silentPortFinding,
} from "../../../components/host/index.ts";
import {
  type Facts,
  type Finding,
  ok,
  problem,
  readFacts,
  shellScript,
  skipped,
  UNTIL_BOOT,
  warning,
} from "../../../components/internal/index.ts";
import { clusterSettings, hasEtcdTls } from "../../../stacks/settings/etcdCluster.ts";
import { overlayOf } from "../../../stacks/settings/placement.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { engineInfo } from "../../hosts/engineInfo.ts";
import { runOrDiagnoseSsh } from "./access.ts";
import { judgeUsedPorts, pathEndOf, type UsedPort } from "./datagrams.ts";
import { findingsOn } from "./finding.ts";
import type { HostInspection } from "./host.ts";
import { needEngine } from "./needs.ts";
import { judgeSourceAddress } from "./sourceAddress.ts";

/** A host whose SSH login succeeded. */
type Known = HostInspection & { readonly facts: Facts };

/** The MTU of Ethernet. An overlay network exceeds this MTU only if a setting asks for more. */
const ETHERNET = 1500;
/**
 * The largest tolerated clock difference between hosts, in seconds. With a larger difference, the
 * hosts' logs cannot be compared and etcd warns about clock drift.
 */
const CLOCK_SEC = 5;

/** The requirements of an environment's labs for the network path between two hosts. */
export interface PathNeeds {
  /** The ports that must be open, such as `tcp/2379`, each with a description of its purpose. */
  readonly ports: Readonly<Record<string, string>>;
  /**
   * The lab that has an overlay network, and the size of the packets that the overlay sends.
   * Undefined if no lab has an overlay network.
   */
  readonly overlay?: { readonly lab: string; readonly mtu: number } | undefined;
  /**
   * True if etcd uses TLS. With TLS, etcd accepts a peer's connection only from the address in the
   * peer's certificate.
   */
  readonly checksSource?: boolean;
}

/**
 * Checks that the hosts of a cluster can work together: their hostnames, clocks, source addresses,
 * open ports and path MTU.
 */
export async function inspectBetweenHosts(
  looked: readonly HostInspection[],
  config: Config,
): Promise<Finding[]> {
  const { labs, settings } = config;
  const etcd = clusterSettings(config);
  const hasTls = hasEtcdTls(config);
  const certificateDays = hasTls
    ? (etcd?.certificates.days ?? DEFAULT_CERTIFICATE_DAYS)
    : undefined;
  const known = looked.filter(
    (each): each is Known => each.facts !== undefined && each.host.labs.some(isClusterLab),
  );
  const lab = overlayOf(labs);
  const defaultMtu = Math.min(
    ETHERNET,
    ...known.map(({ facts, host }) => ownMtu(facts, host.address)),
  );
  const needs = {
    ports: Object.assign({}, ...labs.filter(isClusterLab).map((each) => hostPortsOf(each, etcd))),
    overlay: lab && { lab, mtu: settings[lab].mtu ?? defaultMtu },
    checksSource: hasTls,
  };
  const reached = await Promise.all(known.map((each) => lookAtPeers(each, known, needs)));
  return [
    ...judgeDuplicateIdentities(known),
    ...judgeClocks(known, certificateDays),
    ...reached.flatMap(({ findings }) => findings),
    ...(await judgeUsedPorts(reached.flatMap(({ usedPorts = [] }) => usedPorts))),
  ];
}

/** Returns a warning if the etcd cluster has an even number of members, and "ok" otherwise. */
export function judgeClusterSize(size: number): Finding {
  const what = evenSizeWarning(size);
  return what === undefined
    ? ok("cluster-size", `${size} members of etcd, an odd number`)
    : warning("cluster-size", what, { why: "etcd stops working without a majority" });
}

/** Reports hosts that have the same hostname or machine-id as another host. */
export function judgeDuplicateIdentities(known: readonly Known[]): Finding[] {
  const kinds = [
    [
      "hostname",
      problem,
      "engines tell each other apart by hostname",
      "hostnamectl set-hostname NAME",
    ],
    [
      "machine-id",
      warning,
      "DHCP servers and systemd treat hosts with the same machine-id as one machine",
      // systemd would take the former id from D-Bus's copy.
      "rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup, then reboot; " +
        "DHCP may then give the host another address",
    ],
  ] as const;
  return kinds.flatMap(([id, finding, why, fix]) =>
    known.flatMap(({ host, facts }, index): Finding[] => {
      const value = facts.get(id);
      const before = known.slice(0, index).find((each) => each.facts.get(id) === value);
      if (!before || !value) return [];
      return findingsOn(host.name, [
        finding(id, `its ${id} is ${value}, the same as on ${before.host.name}`, { why, fix }),
      ]);
    }),
  );
}

/**
 * Compares each host's clock with the workstation's clock. `certificateDays` is the lifetime of the
 * certificates that the workstation issues for etcd, and is undefined if etcd does not use TLS.
 */
export function judgeClocks(known: readonly Known[], certificateDays?: number): Finding[] {
  return known.flatMap(({ host, facts, between }) =>
    findingsOn(host.name, [judgeClock(Number(facts.get("time")), between, certificateDays)]),
  );
}

function judgeClock(
  hostSec: number,
  between: HostInspection["between"],
  certificateDays: number | undefined,
): Finding {
  const id = "clock";
  if (Number.isNaN(hostSec)) return skipped(id, "its clock could not be read");
  const offsetSec = clockOffset(hostSec, between);
  if (Math.abs(offsetSec) <= CLOCK_SEC) return ok(id, "its clock agrees with this host's");
  const what = `its clock is ${describeClockOffset(offsetSec)} this host's`;
  if (certificateDays !== undefined && rejectsNewCertificates(offsetSec, certificateDays)) {
    return problem(id, what, {
      why: "etcd would reject the certificates that this host issues",
      fix: CLOCK_FIX,
    });
  }
  const why = "etcd warns about clock drift, and the hosts' logs cannot be compared";
  return warning(id, what, { why, fix: CLOCK_FIX });
}

async function lookAtPeers(
  from: Known,
  all: readonly Known[],
  needs: PathNeeds,
): Promise<{ readonly findings: Finding[]; readonly usedPorts?: UsedPort[] }> {
  const { host, facts } = from;
  const others = all.filter((each) => each.host !== host);
  if (others.length === 0) return { findings: [] };
  const variables = {
    PEERS: others.map((each) => each.host.address).join(" "),
    SIZE: String(ownMtu(facts, host.address)),
    PORTS: Object.keys(needs.ports).join(" "),
  };
  const entered = await runOrDiagnoseSsh(
    host.access,
    shellScript([{ script: PEERS_SCRIPT, variables, call: "peers" }]),
  );
  if ("refused" in entered) return { findings: findingsOn(host.name, [entered.refused]) };
  const answers = readFacts(entered.printed);
  const peers = others.map((other) => other.host);
  const judged = others.map((other) => judgePeer(answers, from, other, needs));
  return {
    findings: findingsOn(host.name, [
      ...(needs.checksSource ? judgeSourceAddress(answers, from, peers) : []),
      ...judged.flatMap(({ findings }) => findings),
    ]),
    usedPorts: judged.flatMap(({ usedPorts }) => usedPorts),
  };
}

/** Returns the MTU of the host's interface that has the given address, or 1500 if unknown. */
const ownMtu = (facts: Facts, address: string): number =>
  Number(
    facts
      .all("address")
      .find((line) => line.startsWith(`${address} `))
      ?.split(" ")[1] ?? ETHERNET,
  );

/**
 * Reports the path MTU and the open ports from one host to another, given peers.sh's output. That
 * output says nothing about `usedPorts`.
 */
export function judgePeer(
  answers: Facts,
  from: Known,
  to: Known,
  { ports, overlay }: PathNeeds,
): { readonly findings: Finding[]; readonly usedPorts: UsedPort[] } {
  const said = answersAbout(answers, to.host.address);
  // A firewall rule must allow the real source address of the packets, which may differ from the
  // host's address in the settings.
  const sources = new Set([from.host.address, said.get("source") ?? from.host.address]);
  const findings = [judgePathMtu(from, to.host.name, said.get("whole"), overlay)];
  const usedPorts: UsedPort[] = [];
  const judgePort = portJudgeOf([...sources], to, said);
  for (const [port, use] of Object.entries(ports)) {
    const finding = judgePort({ port, use });
    if (finding) findings.push(finding);
    else usedPorts.push({ from: pathEndOf(from.host), to: pathEndOf(to.host), port, use });
  }
  return { findings, usedPorts };
}

function judgePathMtu(
  { host, facts }: Known,
  name: string,
  said: string | undefined,
  overlay: PathNeeds["overlay"],
): Finding {
  const id = "mtu";
  if (said === "no-ping") {
    // Measuring the path MTU needs ping. Do not report a missing ping on a host that needs a Docker
    // engine: `up` installs ping along with the engine, and a separate check (judgePing) warns if
    // the host already has an engine but no ping.
    if (needEngine(host.labs))
      return ok(id, `the path MTU to ${name} can be measured once ping is installed`);
    const what = `ping is not installed on ${host.name}, so the path MTU to ${name} is unknown`;
    return skipped(id, what, "apt-get install iputils-ping");
  }
  const pathMtu = Number(said ?? 0);
  const interfaceMtu = ownMtu(facts, host.address);
  if (pathMtu === 0) return skipped(id, `${name} does not answer ping, so the path MTU is unknown`);
  if (overlay && pathMtu < overlay.mtu) {
    return warning(
      id,
      `the path MTU to ${name} is ${pathMtu}, ` +
        `and the overlay sends packets of ${overlay.mtu} bytes`,
      {
        why: "large packets are lost",
        fix: `set dockernet:${overlay.lab}.mtu: ${pathMtu}`,
      },
    );
  }
  if (pathMtu < interfaceMtu) {
    const what = `this side's MTU is ${interfaceMtu}, but the path MTU to ${name} is ${pathMtu}`;
    return warning(id, what, {
      why: "large packets of etcd and of the engines may be lost",
      fix: `ip link set dev INTERFACE mtu ${pathMtu}, or raise the MTU along the path`,
      caution: UNTIL_BOOT.network,
    });
  }
  return ok(id, `packets of ${pathMtu} bytes reach ${name} unfragmented`);
}

/** The returned function gives no finding for a UDP port that may be in use. */
function portJudgeOf(
  sources: readonly string[],
  { host: { name, address }, facts }: Known,
  said: ReadonlyMap<string, string>,
): (needed: NeededPort) => Finding | undefined {
  const id = "peer-port";
  // Neither an open nor a filtered UDP port responds to a probe. A silent UDP port is therefore
  // suspicious only if the peer's engine cannot be listening on the port.
  const info = engineInfo(facts);
  const isBare = facts.get("engine.absent") !== undefined;
  const inUse =
    !isBare &&
    (!info || Boolean(facts.get("engine.store")) || info.Swarm?.LocalNodeState === "active");
  const firewall = readFirewall(facts);
  const manager = firewall && managerOf(firewall);
  return ({ port, use }) => {
    const answer = said.get(port);
    const subject = `${port} of ${name}, for ${use},`;
    if (answer === undefined)
      return skipped(id, `cannot determine whether ${subject} is reachable`);
    if (answer !== "silent") return ok(id, `${subject} is reachable`);
    if (firewall && sources.some((source) => guardDrops(firewall, source, address, port)))
      return ok(id, `${subject} is closed by dockernet's guard until up admits this host`);
    const isTcp = port.startsWith("tcp");
    if (!isTcp && inUse) return undefined;
    const finding = silentPortFinding(name, { port, use }, sources, manager);
    return isTcp ? finding : { ...finding, level: "warning" };
  };
}
