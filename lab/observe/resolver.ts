import { isIPv4 } from "node:net";
import type { Container } from "./containers.ts";
import { type EtcFile, etcFile } from "./etc/read.ts";
import type { HostSession } from "./session.ts";

/** Docker's name server, in every container of a user-defined network. */
export const EMBEDDED_DNS = "127.0.0.11";
/** Programs ignore further ones (MAXNS in resolv.conf(5)). */
const MAX_SERVERS = 3;

/** What hosts(5) and resolv.conf(5) say about IPv4. */
export interface Resolver {
  readonly hosts: EtcFile;
  readonly settings: EtcFile;
  readonly servers: readonly string[];
  readonly search: readonly string[];
}

/** The words of each line that has any. One at a time, since a list of blocked names has a million. */
function* linesOf(text: string): Generator<string[]> {
  for (const [, content] of text.matchAll(/#[^\n]*|([^\s#][^\n#]*)/g)) {
    if (content !== undefined) yield content.trimEnd().split(/\s+/);
  }
}

/** The entries of a hosts file, each an address and its names. */
export function* readHosts(text: string): Generator<string[]> {
  for (const words of linesOf(text)) if (isIPv4(words[0] ?? "")) yield words;
}

export function addressInHosts(text: string, name: string): string | undefined {
  const wanted = name.toLowerCase();
  for (const entry of readHosts(text.toLowerCase())) if (entry.includes(wanted, 1)) return entry[0];
  return undefined;
}

export function readResolvConf(text: string): Pick<Resolver, "servers" | "search"> {
  const servers: string[] = [];
  let search: readonly string[] = [];
  for (const words of linesOf(text)) {
    const [key, value = ""] = words;
    if (key === "nameserver" && servers.length < MAX_SERVERS && isIPv4(value)) servers.push(value);
    // The last of these lines replaces the others.
    if (key === "search" || key === "domain") search = words.slice(1);
  }
  return { servers, search: search.filter((domain) => domain !== ".") };
}

/** That of a container, or else of the host. */
export async function resolverOf(session: HostSession, container?: Container): Promise<Resolver> {
  const [hosts, settings] = await Promise.all([
    etcFile(session, "hosts", container),
    etcFile(session, "resolv.conf", container),
  ]);
  return { hosts, settings, ...readResolvConf(settings.text) };
}
