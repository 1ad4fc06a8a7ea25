import type { CommandOutcome } from "./session.ts";

/** The combined size of the IPv4 header and the ICMP echo header, in bytes. */
export const ECHO_BYTES = 28;

/**
 * Matches output which shows that ping tried to send a packet. Without this output, ping itself
 * failed to run, so the missing reply says nothing about the network.
 */
const TRIED = /^PING |^ping: (connect|send\w*): /m;

/**
 * Returns the ping command that sends one echo request (icmp(7)) and waits for the reply. `size` is
 * the payload size in bytes.
 */
export const pingCommand = (address: string, patienceSec: number, size?: number): string[] => {
  const command = ["ping", "-c", "1", "-W", String(patienceSec)];
  if (size !== undefined) command.push("-s", String(size));
  return [...command, address];
};

/**
 * Classifies the outcome of a ping command as `reply` or `silence`. Returns undefined if ping did
 * not even try to send a packet.
 */
export const pingAnswer = ({ ok, text }: CommandOutcome): "reply" | "silence" | undefined => {
  if (ok) return "reply";
  return TRIED.test(text) ? "silence" : undefined;
};

/**
 * How many seconds a network probe waits for a reply before it reports that the target is silent.
 */
export const PATIENCE_SEC = 3;
