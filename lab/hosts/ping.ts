import type { CommandOutcome } from "./session.ts";

/** The headers of IPv4 and of an echo request, in bytes. */
export const ECHO_BYTES = 28;

/** Output of a ping that tried; without it, nothing came back because nothing was sent. */
const TRIED = /^PING |^ping: (connect|send\w*): /m;

/**
 * Returns the command that sends one echo request (icmp(7)) and waits for the reply; `size` is its
 * data, in bytes.
 */
export const pingCommand = (address: string, patienceSec: number, size?: number): string[] => [
  "ping",
  "-c",
  "1",
  "-W",
  String(patienceSec),
  ...(size === undefined ? [] : ["-s", String(size)]),
  address,
];

/** Returns the result of a ping; undefined if nothing was sent. */
export const pingAnswer = ({ ok, text }: CommandOutcome): "reply" | "silence" | undefined =>
  ok ? "reply" : TRIED.test(text) ? "silence" : undefined;

/** How long one probe waits for an answer before it calls that silence. */
export const PATIENCE_SEC = 3;
