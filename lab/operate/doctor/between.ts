import {
  CLOCK_FIX,
  clockOffset,
  offsetText,
  rejectsNewCertificates,
} from "../../../components/etcd-cluster/clocks.ts";
import { evenSizeWarning } from "../../../components/etcd-cluster/settings.ts";
import { overlayOf } from "../../../stacks/settings/placement.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { engineInfo } from "../../hosts/engineInfo.ts";
import { type Facts, readFacts, shellScript } from "../../hosts/facts.ts";
import { type Finding, ok, problem, skipped, warning } from "../../hosts/finding.ts";
import { managerOf, opening } from "../../hosts/firewall/managers.ts";
import { readFirewall } from "../../hosts/firewall/read.ts";
import { HOST_PORTS, isClusterLab } from "../../hosts/hostPorts.ts";
import { enter } from "./access.ts";
import { found } from "./finding.ts";
import type { HostInspection } from "./host.ts";
import { clusterSettings, needEngine } from "./needs.ts";
import { judgeSourceAddress, sourceAddressTo } from "./sourceAddress.ts";

/** A host whose SSH login succeeded. */
type Known = HostInspection & { readonly facts: Facts };

/** The MTU of Ethernet, which overlay networks do not exceed by themselves. */
const ETHERNET = 1500;
/** With more drift than this, logs cannot be compared and etcd warns. */
const CLOCK_SEC = 5;
const PEERS = new URL("peers.sh", import.meta.url);

/** What the labs of an environment need of the path between two hosts. */
export interface PathNeeds {
  /** Open ports, and their use. */
  readonly ports: Readonly<Record<string, string>>;
  /**
   * The lab with an overlay network, and the size of the packets that this sends; undefined without
   * one.
   */
  readonly overlay?: { readonly lab: string; readonly mtu: number } | undefined;
  /**
   * True if etcd uses TLS, with which it accepts a peer only from the address in the peer's
   * certificate.
   */
  readonly checksSource?: boolean;
}

/** Compares the hosts of a cluster: names, clocks, source addresses, ports and MTU. */
export async function lookBetween(
  looked: readonly HostInspection[],
  config: Config,
): Promise<Finding[]> {
  const { labs, settings } = config;
  const etcd = clusterSettings(config);
  // TLS is on by default on the user's own hosts.
  const hasTls = etcd !== undefined && (etcd.tls ?? config.hosts.length > 0);
  const certificateDays = hasTls ? etcd.certificates.days : undefined;
  const known = looked.filter(
    (each): each is Known => each.facts !== undefined && each.host.labs.some(isClusterLab),
  );
  const lab = overlayOf(labs);
  const followed = Math.min(
    ETHERNET,
    ...known.map(({ facts, host }) => ownMtu(facts, host.address)),
  );
  const needs = {
    ports: Object.assign({}, ...labs.filter(isClusterLab).map((each) => HOST_PORTS[each])),
    overlay: lab && { lab, mtu: settings[lab].mtu ?? followed },
    checksSource: hasTls,
  };
  const reached = await Promise.all(known.map((each) => lookAtPeers(each, known, needs)));
  return [...alike(known), ...clocks(known, certificateDays), ...reached.flat()];
}

/** Warns about an etcd cluster of an even size. */
export function judgeSize(size: number): Finding {
  const what = evenSizeWarning(size);
  return what === undefined
    ? ok("cluster-size", `${size} members of etcd, an odd number`)
    : warning("cluster-size", what, { why: "etcd stops working without a majority" });
}

/** Names that engines and etcd tell hosts apart by. */
export function alike(known: readonly Known[]): Finding[] {
  const kinds = [
    ["hostname", problem, "engines tell each other apart by it", "hostnamectl set-hostname NAME"],
    [
      "machine-id",
      warning,
      "DHCP servers and systemd treat them as the same machine",
      "rm /etc/machine-id && systemd-machine-id-setup, then reboot",
    ],
  ] as const;
  return kinds.flatMap(([id, finding, why, fix]) =>
    known.flatMap(({ host, facts }, index): Finding[] => {
      const value = facts.get(id);
      const before = known.slice(0, index).find((each) => each.facts.get(id) === value);
      if (!before || !value) return [];
      return found(host.name, [
        finding(id, `its ${id} is ${value}, the same as on ${before.host.name}`, { why, fix }),
      ]);
    }),
  );
}

/**
 * Compares each host's clock with this one's. `certificateDays` is undefined unless this host
 * issues certificates for etcd.
 */
export function clocks(known: readonly Known[], certificateDays?: number): Finding[] {
  return known.flatMap(({ host, facts, between }) =>
    found(host.name, [judgeClock(Number(facts.get("time")), between, certificateDays)]),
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
  const what = `its clock is ${offsetText(offsetSec)} this host's`;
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
): Promise<Finding[]> {
  const { host, facts } = from;
  const others = all.filter((each) => each.host !== host);
  if (others.length === 0) return [];
  const variables = {
    PEERS: others.map((each) => each.host.address).join(" "),
    SIZE: String(ownMtu(facts, host.address)),
    PORTS: Object.keys(needs.ports).join(" "),
  };
  const entered = await enter(
    host.access,
    shellScript([{ script: PEERS, variables, call: "peers" }]),
  );
  if ("refused" in entered) return found(host.name, [entered.refused]);
  const answers = readFacts(entered.printed);
  const peers = others.map((other) => other.host);
  return found(host.name, [
    ...(needs.checksSource ? judgeSourceAddress(answers, from, peers) : []),
    ...others.flatMap((other) => judgePeer(answers, from, other, needs)),
  ]);
}

/** The MTU of the interface with an address; Ethernet's where that is not known. */
const ownMtu = (facts: Facts, address: string): number =>
  Number(
    facts
      .all("address")
      .find((line) => line.startsWith(`${address} `))
      ?.split(" ")[1] ?? ETHERNET,
  );

/** How a host reaches another one. */
export function judgePeer(
  answers: Facts,
  from: Known,
  to: Known,
  { ports, overlay }: PathNeeds,
): Finding[] {
  const said = new Map(
    answers.all(to.host.address).map((line) => line.split(" ") as [string, string]),
  );
  // A firewall sees the source address, which may be another one than the host's address in the
  // settings.
  const sources = new Set([
    from.host.address,
    sourceAddressTo(answers, to.host) ?? from.host.address,
  ]);
  return [
    judgeWhole(from, to.host.name, said.get("whole"), overlay),
    ...judgePorts([...sources], to, said, ports),
  ];
}

function judgeWhole(
  { host, facts }: Known,
  name: string,
  said: string | undefined,
  overlay: PathNeeds["overlay"],
): Finding {
  const id = "mtu";
  if (said === "no-ping") {
    // A bare host gets ping together with its engine. A host that has an engine gets a warning from
    // judgePing.
    if (needEngine(host.labs))
      return ok(id, `the path MTU to ${name} can be measured once ping is installed`);
    const what = `ping is not installed on ${host.name}, so the path MTU to ${name} is unknown`;
    return skipped(id, what, "apt-get install iputils-ping");
  }
  const [whole, own] = [Number(said ?? 0), ownMtu(facts, host.address)];
  if (whole === 0) return skipped(id, `${name} does not answer ping, so the path MTU is unknown`);
  if (overlay && whole < overlay.mtu) {
    return warning(
      id,
      `the path MTU to ${name} is ${whole}, and the overlay sends packets of ${overlay.mtu} bytes`,
      {
        why: "large packets are lost",
        fix: `set dockernet:${overlay.lab} mtu: ${whole}`,
      },
    );
  }
  if (whole < own) {
    return warning(id, `this side's MTU is ${own}, but the path MTU to ${name} is ${whole}`, {
      why: "large packets of etcd and of the engines may be lost",
      fix: `ip link set dev INTERFACE mtu ${whole}, or raise the MTU along the path`,
    });
  }
  return ok(id, `packets of ${whole} bytes reach ${name} unfragmented`);
}

function judgePorts(
  sources: readonly string[],
  { host: { name }, facts }: Known,
  said: ReadonlyMap<string, string>,
  ports: PathNeeds["ports"],
): Finding[] {
  const id = "peer-port";
  // An open UDP port is as silent as a filtered one.
  const info = engineInfo(facts);
  const isBare = facts.get("engine.absent") !== undefined;
  const inUse =
    !isBare &&
    (!info || Boolean(facts.get("engine.store")) || info.Swarm?.LocalNodeState === "active");
  const firewall = readFirewall(facts);
  const manager = firewall && managerOf(firewall);
  return Object.entries(ports).map(([port, use]): Finding => {
    const answer = said.get(port);
    const is = `${port} of ${name}, for ${use},`;
    if (answer === undefined) return skipped(id, `cannot determine whether ${is} is reachable`);
    if (answer !== "silent") return ok(id, `${is} is reachable`);
    const isTcp = port.startsWith("tcp");
    if (!isTcp && inUse) return ok(id, `${is} is in use; lab verify proves that packets get there`);
    return (isTcp ? problem : warning)(
      id,
      `${is} is silent: ${manager ?? "a firewall"} drops or rejects its traffic`,
      {
        why: `the hosts must reach each other on this port${manager ? "" : "; an iptables rule lasts until the next boot, and cloud providers have their own firewalls"}`,
        fix: `on ${name}: ${opening(manager, port, sources)}`,
      },
    );
  });
}
