import { decode, encode, RECURSION_DESIRED } from "dns-packet";
import type { Netns } from "../../hosts/netns.ts";
import { ECHO_BYTES, pingAnswer, pingCommand } from "../../hosts/ping.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { Flow } from "../trace/path.ts";

// Probes are the host's programs, run in the sender's namespace: an image needs no tools.

export interface ProbeAnswer {
  readonly ok: boolean;
  /** In a word: `reply`, `silence`, `open`, `refused`, `unreachable`. */
  readonly result: string;
  /** Set by DNS probes. */
  readonly addresses?: readonly string[];
}

export interface Probe {
  readonly label: string;
  readonly flow: Flow;
  /** Bytes of a full-size packet. */
  readonly size?: number | undefined;
  /** Throws a ProbeError if nothing could be sent. */
  readonly send: (from: Netns, patienceSec: number) => Promise<ProbeAnswer>;
}

const SILENCE: ProbeAnswer = { ok: false, result: "silence" };
const notSent = (what: string, { name }: Netns, said: string) =>
  new ProbeError(`no ${what} could be sent from ${name}: ${said.split("\n").at(-1)}`);

export const pingProbe = (destination: string, size?: number): Probe => ({
  label: size === undefined ? "ping" : `ping, ${size} bytes`,
  flow: { protocol: "icmp", destination },
  size,
  async send(from, patienceSec) {
    const [{ session }, [container]] = [from.host, from.containers];
    const command = pingCommand(destination, patienceSec, size && size - ECHO_BYTES);
    const said = await session.outcome([...from.enter, ...command]);
    const own = async () =>
      container &&
      pingAnswer(await session.outcome(["docker", "exec", container.name, ...command]));
    const result = pingAnswer(said) ?? (await own());
    if (result === undefined) throw notSent("ping", from, said.text);
    return { ok: result === "reply", result };
  },
});

/**
 * Runs a script of bash, whose redirections open sockets. Returns its output if it succeeds in
 * time.
 */
async function bySocket(
  from: Netns,
  patienceSec: number,
  script: string,
  ...args: string[]
): Promise<string | ProbeAnswer> {
  // Without --norc, bash runs ~/.bashrc if its input is a socket, as the pipes of Node.js are. That
  // can outlast the probe.
  const bash = ["bash", "--norc", "-c", script, ...args];
  const timed = ["sh", "-c", 'timeout "$@" 2>&1; echo " $?"', "sh", String(patienceSec), ...bash];
  const { text } = await from.host.session.outcome([...from.enter, ...timed]);
  const [, printed = "", code] = /^(.*?)\s*(?<!\S)(\d+)$/s.exec(text) ?? [];
  if (code === "0") return printed;
  if (code === "124") return SILENCE;
  if (code !== "1") throw notSent("probe", from, printed || text);
  return { ok: false, result: /refused/i.test(printed) ? "refused" : "unreachable" };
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
 * Each write is a datagram. The printf of bash, and base64 and some versions of dd in uutils, write
 * at the byte 0x0a. sed holds its output back until its input ends.
 */
const ASK_DNS = `set -eo pipefail
exec 3<>/dev/udp/$0/53
base64 -d <<<"$1" | LC_ALL=C sed '' >&3
dd bs=4096 count=1 status=none <&3 | base64`;
const [NO_ERROR, NO_SUCH_NAME] = [0, 3];

/**
 * Succeeds if the server answers; `addresses` is then undefined if it has failed to look the name
 * up.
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
