import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import { LOCAL_SHELL, openShell, quote, readScript } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import type { SshRoute } from "../inventory.ts";
import { type Frame, framesIn } from "./pcap.ts";
import type { Tap } from "./taps.ts";

const SCRIPT = readScript(new URL("tcpdump.sh", import.meta.url));
/** The interval between the heartbeats that keep tcpdump running. */
const HEARTBEAT_MS = 2_000;
/** tcpdump.sh stops tcpdump after this many seconds without a heartbeat. */
const SILENCE_SEC = 15;
const STDERR_WAIT_MS = 1_000;

export interface Listener {
  readonly listening: Promise<void>;
  /**
   * Resolves to the number of packets that the kernel dropped. Rejects if tcpdump exits before
   * `stop` is called.
   */
  readonly ended: Promise<number>;
  readonly stop: () => void;
}

/**
 * Starts tcpdump on one interface, locally or over SSH, and passes each captured frame to the
 * callback `take`.
 */
export function startTcpdump(
  tap: Omit<Tap, "node">,
  ssh: SshRoute | undefined,
  filter: string | undefined,
  take: (frame: Frame) => void,
): Listener {
  // Exclude SSH traffic, or tcpdump would capture its own output in an endless loop. Exclude port
  // 22 too, because the configured SSH port may be forwarded to port 22.
  const ownTraffic = ssh && !tap.isBrief && `not tcp port 22 and not tcp port ${ssh.port}`;
  const filters =
    tap.tunnelPort === undefined
      ? [tap.filter, filter, ownTraffic].filter(Boolean)
      : [`udp port ${tap.tunnelPort}`];
  const options = tap.isBrief
    ? ["--no-promiscuous-mode", "-s", "256", "-B", "256"]
    : ["-B", "16384"];
  const tcpdump = [
    "tcpdump",
    "--immediate-mode",
    "-U",
    ...options,
    "-w",
    "-",
    "-i",
    tap.interface.name,
  ];
  const command = [...tap.enter, ...tcpdump, filters.map((each) => `(${each})`).join(" and ")];
  // Detach the shell so that Ctrl-C reaches only this process, which can then read the last
  // packets.
  const child = openShell(ssh?.shell ?? LOCAL_SHELL, { detached: true });
  child.stdin.write(
    `SILENCE_SEC=${SILENCE_SEC}\n${SCRIPT}\ncapture ${command.map(quote).join(" ")}\n`,
  );
  const beat = setInterval(() => child.stdin.write(":\n"), HEARTBEAT_MS);
  let stderr = "";
  let isStopped = false;
  const listening = new Promise<void>((resolve) => {
    child.stderr.on("data", (text) => {
      stderr += text;
      if (stderr.includes("listening on")) resolve();
    });
  });
  const stop = () => {
    isStopped = true;
    clearInterval(beat);
    child.stdin.end();
  };
  const read = async () => {
    for await (const frame of framesIn(child.stdout)) take(frame);
  };
  const stderrClosed = once(child.stderr, "close");
  const ended = Promise.all([once(child, "exit"), read()]).then(async () => {
    // A multiplexed SSH connection may keep stderr open after the shell exits, so limit the wait.
    await Promise.race([stderrClosed, setTimeout(STDERR_WAIT_MS, undefined, { ref: false })]);
    child.stderr.destroy();
    if (isStopped) return Number(/(\d+) packets? dropped by kernel/.exec(stderr)?.[1] ?? 0);
    const why = stderr.split("\n").findLast((line) => !/^\s*$|^\d+ packet|listening on/.test(line));
    throw new LabError(
      `cannot capture at ${tap.name} on ${tap.on ?? "this host"}: ` +
        `${why ?? "tcpdump or its connection ended"}`,
    );
  });
  return { listening, ended, stop };
}
