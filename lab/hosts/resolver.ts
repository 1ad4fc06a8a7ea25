import { isIP, isIPv4 } from "node:net";
import type { Container } from "./containers.ts";
import { type EtcFile, etcFile } from "./etc/read.ts";
import type { HostSession } from "./session.ts";

/** The address of Docker's embedded DNS server inside every container on a user-defined network. */
export const EMBEDDED_DNS = "127.0.0.11";
/**
 * The maximum number of name servers that the resolver uses. Later `nameserver` lines are ignored
 * (MAXNS in resolv.conf(5)).
 */
const MAX_SERVERS = 3;

/**
 * The name resolution settings of a container or host, read from /etc/hosts and /etc/resolv.conf.
 */
export interface Resolver {
  readonly hosts: EtcFile;
  readonly settings: EtcFile;
  readonly servers: readonly string[];
  readonly search: readonly string[];
  /**
   * The `ndots` option of resolv.conf: a name with fewer dots than this number is first tried with
   * the search domains appended.
   */
  readonly ndots: number;
  /** How many seconds the resolver waits for a DNS server to respond. */
  readonly timeoutSec: number;
}

/**
 * Yields the words of each non-empty line, without comments. This is a generator because a hosts
 * file that is used as a blocklist can have a million lines.
 */
function* linesOf(text: string): Generator<string[]> {
  for (const [, content] of text.matchAll(/#[^\n]*|([^\s#][^\n#]*)/g)) {
    if (content !== undefined) yield content.trimEnd().split(/\s+/);
  }
}

/**
 * Yields each IPv4 entry of a hosts file as a list: the address, followed by the address's host
 * names.
 */
export function* readHosts(text: string): Generator<string[]> {
  for (const words of linesOf(text)) if (isIPv4(words[0] ?? "")) yield words;
}

export function addressesInHosts(text: string, name: string): string[] {
  const wanted = name.toLowerCase();
  const found = new Set<string>();
  for (const [address = "", ...names] of linesOf(text.toLowerCase()))
    if (names.includes(wanted) && isIP(address)) found.add(address);
  return [...found];
}

export function readResolvConf(text: string): Omit<Resolver, "hosts" | "settings"> {
  let ndots = 1;
  let timeoutSec = 5;
  const servers: string[] = [];
  let search: readonly string[] = [];
  for (const words of linesOf(text)) {
    const [key, value = ""] = words;
    if (key === "nameserver" && servers.length < MAX_SERVERS && isIP(value)) servers.push(value);
    if (key === "options") {
      ndots = optionIn(words, "ndots") ?? ndots;
      timeoutSec = optionIn(words, "timeout") ?? timeoutSec;
    }
    // If resolv.conf has several `search` or `domain` lines, only the last line applies.
    if (key === "search" || key === "domain") search = words.slice(1);
  }
  return { servers, search, ndots, timeoutSec };
}

function optionIn(words: readonly string[], name: string): number | undefined {
  const value = Number(
    words.findLast((word) => word.startsWith(`${name}:`))?.slice(name.length + 1),
  );
  return Number.isInteger(value) ? value : undefined;
}

/** Reads the name resolution settings of a container, or of the host if no container is given. */
export async function resolverOf(session: HostSession, container?: Container): Promise<Resolver> {
  const [hosts, settings] = await Promise.all([
    etcFile(session, "hosts", container),
    etcFile(session, "resolv.conf", container),
  ]);
  const overrides = (container?.details.env ?? []).flatMap((variable) => {
    const [, name, value] = /^(RES_OPTIONS|LOCALDOMAIN)=(.*)$/.exec(variable) ?? [];
    if (name === undefined) return [];
    const keyword = name === "LOCALDOMAIN" ? "search" : "options";
    return `${keyword} ${value}`;
  });
  return { hosts, settings, ...readResolvConf([settings.text, ...overrides].join("\n")) };
}
