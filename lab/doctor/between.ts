import { evenSizeWarning } from "../../components/lib/etcd.ts";
import type { PracticeNodes } from "../../stacks/settings/config.ts";
import { engineInfo } from "../observe/engineInfo.ts";
import { type Facts, readFacts, shellScript } from "../observe/facts.ts";
import { type Finding, ok, problem, skipped, warning } from "../observe/finding.ts";
import { HOST_PORTS } from "../observe/hostPorts.ts";
import { enter } from "./access.ts";
import { found } from "./finding.ts";
import type { Looked } from "./host.ts";

type OverlayLab = PracticeNodes["lab"];

/** A host whose SSH login succeeded. */
type Known = Looked & { readonly facts: Facts };

/** What VXLAN puts before a packet, in bytes (RFC 7348), and the largest packet that the overlay sends. */
const VXLAN_BYTES = 50;
const OVERLAY_MTU = 1450;
const WHOLE = OVERLAY_MTU + VXLAN_BYTES;
/** Clocks that differ by more make logs that cannot be compared, and etcd complain. */
const CLOCK_SEC = 5;
const PEERS = new URL("peers.sh", import.meta.url);

/** What hosts of one overlay are to each other, beside what each of them is. */
export async function lookBetween(looked: readonly Looked[], lab: OverlayLab = "overlay"): Promise<Finding[]> {
  const known = looked.filter((each): each is Known => each.facts !== undefined);
  const reached = await Promise.all(known.map((each) => lookAtPeers(each, known, lab)));
  return [...alike(known), ...clocks(known), ...reached.flat()];
}

/** An etcd cluster of an even size; `on` is whose it is. */
export function judgeSize(size: number): Finding {
  const what = evenSizeWarning(size);
  return what === undefined
    ? ok("cluster-size", `${size} members of etcd, an odd number`)
    : warning("cluster-size", what, { why: "etcd stands still without a majority" });
}

/** Names that engines and etcd tell hosts apart by. */
export function alike(known: readonly Known[]): Finding[] {
  const kinds = [
    ["hostname", problem, "engines tell each other apart by it", "hostnamectl set-hostname NAME"],
    [
      "machine-id",
      warning,
      "DHCP servers and systemd take them for one",
      "rm /etc/machine-id && systemd-machine-id-setup, then reboot",
    ],
  ] as const;
  return kinds.flatMap(([id, finding, why, fix]) =>
    known.flatMap(({ host, facts }, index): Finding[] => {
      const value = facts.get(id);
      const before = known.slice(0, index).find((each) => each.facts.get(id) === value);
      if (!before || !value) return [];
      return found(host.name, [finding(id, `its ${id} is ${value}, as that of ${before.host.name}`, { why, fix })]);
    }),
  );
}

/** Hosts whose clock cannot agree with this one's, however long the question and the answer were on their way. */
export function clocks(known: readonly Known[]): Finding[] {
  return known.map(({ host, facts, between: [asked, answered] }): Finding => {
    const time = Number(facts.get("time"));
    const [behind, ahead] = [asked - time, time - answered];
    const id = "clock";
    const off = Math.floor(Math.max(behind, ahead));
    if (off <= CLOCK_SEC) return { on: host.name, ...ok(id, "its clock agrees with this host's") };
    const what = `its clock is ${off} s ${behind > ahead ? "behind" : "ahead of"} this host's`;
    const why = "etcd complains of such members, and their logs cannot be compared";
    return { on: host.name, ...warning(id, what, { why, fix: "timedatectl set-ntp true, on both" }) };
  });
}

async function lookAtPeers({ host, facts }: Known, all: readonly Known[], lab: OverlayLab): Promise<Finding[]> {
  const others = all.filter((each) => each.host !== host);
  if (others.length === 0) return [];
  const variables = {
    PEERS: others.map((each) => each.host.address).join(" "),
    SIZE: String(ownMtu(facts, host.address)),
    PORTS: Object.keys(HOST_PORTS[lab]).join(" "),
  };
  const entered = await enter(
    host.access,
    shellScript([{ script: PEERS, variables, call: "peers" }], host.access.slowness),
  );
  if ("refused" in entered) return found(host.name, [entered.refused]);
  const answers = readFacts(entered.printed);
  return found(
    host.name,
    others.flatMap((other) => judgePeer(answers, ownMtu(facts, host.address), other, lab)),
  );
}

/** The MTU of the interface with an address; Ethernet's where that is not known. */
const ownMtu = (facts: Facts, address: string): number =>
  Number(
    facts
      .all("address")
      .find((line) => line.startsWith(`${address} `))
      ?.split(" ")[1] ?? WHOLE,
  );

/** How a host reaches another one. */
export function judgePeer(answers: Facts, mtu: number, { host, facts }: Known, lab: OverlayLab = "overlay"): Finding[] {
  const said = new Map(answers.all(host.address).map((line) => line.split(" ") as [string, string]));
  return [
    judgeWhole(host.name, mtu, Number(said.get("whole") ?? 0)),
    ...judgePorts(host.name, said, facts, HOST_PORTS[lab]),
  ];
}

function judgeWhole(name: string, mtu: number, whole: number): Finding {
  const id = "mtu";
  const largest = `packets of more than ${whole} bytes do not get to ${name} whole`;
  if (whole === 0) {
    return skipped(id, `${name} does not answer ping, so that the size of packets between them cannot be told`);
  }
  if (whole < WHOLE) {
    return warning(id, largest, {
      why: `the overlay's packets have ${OVERLAY_MTU} bytes, and ${VXLAN_BYTES} of VXLAN before them: the large ones are lost`,
      fix: `ip link set dev INTERFACE mtu ${WHOLE}, on both, and on what is between`,
    });
  }
  if (whole < mtu) {
    return warning(id, `this side's MTU is ${mtu}, but ${largest}`, {
      why: `the overlay's MTU is ${OVERLAY_MTU} and fits; etcd's own packets may be lost`,
      fix: `ip link set dev INTERFACE mtu ${whole}, or raise what is between`,
    });
  }
  const note = whole > WHOLE ? `; the overlay's MTU is ${OVERLAY_MTU} all the same` : "";
  return ok(id, `packets of ${whole} bytes get to ${name} whole${note}`);
}

function judgePorts(
  name: string,
  said: ReadonlyMap<string, string>,
  facts: Facts,
  ports: Readonly<Record<string, string>>,
): Finding[] {
  const id = "peer-port";
  // Who listens for datagrams does not answer, either.
  const info = engineInfo(facts);
  const inUse = !info || Boolean(facts.get("engine.store")) || info.Swarm?.LocalNodeState === "active";
  return Object.entries(ports).map(([port, use]): Finding => {
    const answer = said.get(port);
    const is = `${port} of ${name}, for ${use},`;
    if (answer === undefined) return skipped(id, `whether ${is} is let through cannot be told`);
    if (answer !== "silent") return ok(id, `${is} is let through`);
    const isTcp = port.startsWith("tcp");
    if (!isTcp && inUse) return ok(id, `${is} is in use; lab verify proves that packets get there`);
    return (isTcp ? problem : warning)(id, `${is} is silent: a firewall drops or rejects what comes for it`, {
      why: "the overlay's hosts have to reach each other there",
      fix: `let it through on ${name}: iptables -I INPUT -p ${port.slice(0, 3)} --dport ${port.slice(4)} -j ACCEPT`,
    });
  });
}
