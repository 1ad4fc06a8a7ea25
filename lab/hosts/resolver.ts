import { isIP, isIPv4 } from "node:net";
import type { Container } from "./containers.ts";
import { type EtcFile, etcFile } from "./etc/read.ts";
import type { HostSession } from "./session.ts";

/** Docker's name server, in every container of a user-defined network. */
export const EMBEDDED_DNS = "127.0.0.11";
/** Programs ignore further ones (MAXNS in resolv.conf(5)). */
const MAX_SERVERS = 3;

/** What hosts(5) and resolv.conf(5) say. */
export interface Resolver {
  readonly hosts: EtcFile;
  readonly settings: EtcFile;
  readonly servers: readonly string[];
  readonly search: readonly string[];
  /** A name with fewer dots is tried in the search domains first. */
  readonly ndots: number;
  /** How long programs wait for a server. */
  readonly timeoutSec: number;
}

/**
 * The words of each line that has any. One at a time, since a list of blocked names has a million.
 */
function* linesOf(text: string): Generator<string[]> {
  for (const [, content] of text.matchAll(/#[^\n]*|([^\s#][^\n#]*)/g)) {
    if (content !== undefined) yield content.trimEnd().split(/\s+/);
  }
}

/** The IPv4 entries of a hosts file, each an address and its names. */
export function* readHosts(text: string): Generator<string[]> {
  for (const words of linesOf(text)) if (isIPv4(words[0] ?? "")) yield words;
}

export function addressesInHosts(text: string, name: string): string[] {
  const [wanted, found] = [name.toLowerCase(), new Set<string>()];
  for (const [address = "", ...names] of linesOf(text.toLowerCase()))
    if (names.includes(wanted) && isIP(address)) found.add(address);
  return [...found];
}

export function readResolvConf(text: string): Omit<Resolver, "hosts" | "settings"> {
  let [ndots, timeoutSec] = [1, 5];
  const servers: string[] = [];
  let search: readonly string[] = [];
  for (const words of linesOf(text)) {
    const [key, value = ""] = words;
    if (key === "nameserver" && servers.length < MAX_SERVERS && isIP(value)) servers.push(value);
    if (key === "options")
      [ndots, timeoutSec] = [
        optionIn(words, "ndots") ?? ndots,
        optionIn(words, "timeout") ?? timeoutSec,
      ];
    // The last of these lines replaces the others.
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

/** That of a container, or else of the host. */
export async function resolverOf(session: HostSession, container?: Container): Promise<Resolver> {
  const [hosts, settings] = await Promise.all([
    etcFile(session, "hosts", container),
    etcFile(session, "resolv.conf", container),
  ]);
  const overrides = (container?.details.env ?? []).flatMap((variable) => {
    const [, name, value] = /^(RES_OPTIONS|LOCALDOMAIN)=(.*)$/.exec(variable) ?? [];
    return name === undefined ? [] : `${name === "LOCALDOMAIN" ? "search" : "options"} ${value}`;
  });
  return { hosts, settings, ...readResolvConf([settings.text, ...overrides].join("\n")) };
}
