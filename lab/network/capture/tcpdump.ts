import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import { LOCAL_SHELL, openShell } from "../../../components/host-script/hostShell.ts";
import { readScript } from "../../../components/host-script/scriptText.ts";
import { quote } from "../../../components/lib/util/quote.ts";
import { LabError } from "../../hosts/errors.ts";
import type { SshRoute } from "../inventory.ts";
import { type Frame, framesIn } from "./pcap.ts";
import { type Tap, TUNNEL } from "./taps.ts";

const SCRIPT = readScript(new URL("tcpdump.sh", import.meta.url));
/** The heartbeat interval, and how long a capture survives without one. */
const [BEAT_MS, SILENCE_SEC] = [2_000, 15];
const LAST_WORDS_MS = 1_000;

export interface Listener {
  readonly listening: Promise<void>;
  /**
   * The number of packets that the kernel dropped. Rejects if tcpdump ends before it is stopped.
   */
  readonly ended: Promise<number>;
  readonly stop: () => void;
}

/** Starts tcpdump at a tap, here or over SSH. */
export function listen(
  tap: Omit<Tap, "node">,
  ssh: SshRoute | undefined,
  filter: string | undefined,
  take: (frame: Frame) => void,
): Listener {
  // Otherwise the capture would see its own output in a loop. Port 22 may be behind a forwarded
  // port.
  const ownTraffic = ssh && !tap.isBrief && `not tcp port 22 and not tcp port ${ssh.port}`;
  const filters =
    tap.filter === TUNNEL ? [TUNNEL] : [tap.filter, filter, ownTraffic].filter(Boolean);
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
  // Detached, so that Ctrl-C reaches only this process, which still reads the last packets.
  const child = openShell(ssh?.shell ?? LOCAL_SHELL, { detached: true });
  child.stdin.write(
    `SILENCE_SEC=${SILENCE_SEC}\n${SCRIPT}\ncapture ${command.map(quote).join(" ")}\n`,
  );
  const beat = setInterval(() => child.stdin.write(":\n"), BEAT_MS);
  let [said, isStopped] = ["", false];
  const listening = new Promise<void>((resolve) => {
    child.stderr.on("data", (text) => {
      said += text;
      if (said.includes("listening on")) resolve();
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
  const silent = once(child.stderr, "close");
  const ended = Promise.all([once(child, "exit"), read()]).then(async () => {
    // A shared SSH connection may hold it open.
    await Promise.race([silent, setTimeout(LAST_WORDS_MS, undefined, { ref: false })]);
    child.stderr.destroy();
    if (isStopped) return Number(/(\d+) packets? dropped by kernel/.exec(said)?.[1] ?? 0);
    const why = said.split("\n").findLast((line) => !/^\s*$|^\d+ packet|listening on/.test(line));
    throw new LabError(
      `cannot capture at ${tap.name} on ${tap.on ?? "this host"}: ${why ?? "tcpdump or its connection ended"}`,
    );
  });
  return { listening, ended, stop };
}
