import { decode, encode, RECURSION_DESIRED } from "dns-packet";
import { serviceUserOptions } from "../../hosts/etc/readers.ts";
import type { Netns } from "../../hosts/netns.ts";
import { ECHO_BYTES, pingAnswer, pingCommand } from "../../hosts/ping.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { Flow } from "../trace/path.ts";

// Probes run the host's programs inside the sender's network namespace, so the container's image
// needs no network tools.

export interface ProbeAnswer {
  readonly ok: boolean;
  /**
   * The probe's outcome as a short label, such as `reply`, `silence`, `open`, `refused` or
   * `unreachable`.
   */
  readonly result: string;
  /** The addresses that the name resolved to. Only DNS probes set this field. */
  readonly addresses?: readonly string[];
  /** True if the sender's kernel has found no source address or port for the probe. */
  readonly lacksSource?: boolean;
}

export interface Probe {
  readonly label: string;
  readonly flow: Flow;
  /** The packet size in bytes. Set only for a full-size ping, which tests the MTU. */
  readonly size?: number | undefined;
  /** Sends the probe from a namespace. Throws a ProbeError if the probe could not be sent. */
  readonly send: (from: Netns, patienceSec: number) => Promise<ProbeAnswer>;
}

const SILENCE: ProbeAnswer = { ok: false, result: "silence" };
const notSent = (what: string, { name }: Netns, output: string) =>
  new ProbeError(`no ${what} could be sent from ${name}: ${output.split("\n").at(-1)}`);

export const pingProbe = (destination: string, size?: number): Probe => ({
  label: size === undefined ? "ping" : `ping, ${size} bytes`,
  flow: { protocol: "icmp", destination },
  size,
  async send(from, patienceSec) {
    const { session } = from.host;
    const [container] = from.containers;
    const command = pingCommand(destination, patienceSec, size && size - ECHO_BYTES);
    const outcome = await session.outcome([...from.enter, ...command]);
    const pingWithDockerExec = async () =>
      container &&
      pingAnswer(await session.outcome(["docker", "exec", container.name, ...command]));
    const result = pingAnswer(outcome) ?? (await pingWithDockerExec());
    if (result === undefined) throw notSent("ping", from, outcome.text);
    return { ok: result === "reply", result };
  },
});

/**
 * Runs a bash script that opens a socket through /dev/tcp or /dev/udp. Returns the script's output
 * if it succeeds within the timeout, otherwise a failed ProbeAnswer.
 */
async function bySocket(
  from: Netns,
  patienceSec: number,
  script: string,
  ...args: string[]
): Promise<string | ProbeAnswer> {
  // Without --norc, bash runs ~/.bashrc when its standard input is a socket, and Node.js pipes are
  // sockets. A slow ~/.bashrc could use up the probe's timeout.
  const bash = ["bash", "--norc", "-c", script, ...args];
  const timed = ["sh", "-c", 'timeout "$@" 2>&1; echo " $?"', "sh", String(patienceSec), ...bash];
  const asSender = (await senderUserOptions(from)) ?? [];
  const { text } = await from.host.session.outcome([...from.enter, ...asSender, ...timed]);
  const [, printed = "", code] = /^(.*?)\s*(?<!\S)(\d+)$/s.exec(text) ?? [];
  if (code === "0") return printed;
  if (code === "124") return SILENCE;
  if (code !== "1") throw notSent("probe", from, printed || text);
  if (/assign requested address/i.test(printed))
    return { ok: false, result: "unreachable", lacksSource: true };
  return { ok: false, result: /refused/i.test(printed) ? "refused" : "unreachable" };
}

/**
 * Firewall rules and routing rules may depend on a socket's user. Returns undefined if that user is
 * unknown, as in a namespace of several containers. The probe then stays root's.
 */
export async function senderUserOptions({
  host,
  kind,
  inode,
  containers,
}: Netns): Promise<readonly string[] | undefined> {
  if (kind !== "container" || inode === undefined) return [];
  const [only, second] = containers;
  return only && !second ? serviceUserOptions(host.session, only) : undefined;
}

export const tcpProbe = (destination: string, port: number, isProxied?: boolean): Probe => ({
  label: `TCP ${port}`,
  flow: { protocol: "tcp", destination, port, ...(isProxied && { isProxied }) },
  async send(from, patienceSec) {
    const answer = await bySocket(from, patienceSec, "</dev/tcp/$0/$1", destination, String(port));
    return typeof answer === "string" ? { ok: true, result: "open" } : answer;
  },
});

/**
 * A bash script that sends one DNS query and prints the reply in base64. Each write becomes a UDP
 * datagram, so the query must be written all at once. bash's printf, and uutils' base64 and some
 * versions of its dd, split their output at the byte 0x0a. sed buffers until its input ends.
 */
const ASK_DNS = `set -eo pipefail
exec 3<>/dev/udp/$0/53
base64 -d <<<"$1" | LC_ALL=C sed '' >&3
dd bs=4096 count=1 status=none <&3 | base64`;
const NO_ERROR = 0;
const NO_SUCH_NAME = 3;

/**
 * Returns a probe that queries a DNS server. The probe succeeds if the server responds at all. If
 * the response is an error such as SERVFAIL, the answer's `addresses` is undefined.
 */
export const dnsProbe = (server: string, name: string, type: "A" | "AAAA" = "A"): Probe => ({
  label: "DNS",
  flow: { protocol: "udp", destination: server, port: 53 },
  async send(from, patienceSec) {
    const query = encode({
      type: "query",
      id: process.pid & 0xffff,
      flags: RECURSION_DESIRED,
      questions: [{ type, name }],
    });
    const answer = await bySocket(from, patienceSec, ASK_DNS, server, query.toString("base64"));
    return typeof answer === "string" ? readDnsReply(Buffer.from(answer, "base64")) : answer;
  },
});

export function readDnsReply(bytes: Buffer): ProbeAnswer {
  try {
    const { flags = 0, answers = [] } = decode(bytes);
    if (![NO_ERROR, NO_SUCH_NAME].includes(flags & 0xf)) return { ok: true, result: "error" };
    return {
      ok: true,
      result: "reply",
      addresses: answers.flatMap((each) =>
        each.type === "A" || each.type === "AAAA" ? each.data : [],
      ),
    };
  } catch {
    return { ok: true, result: "unreadable reply" };
  }
}
