import { isAddress } from "../../components/lib/cidr.ts";
import type { Container } from "./containers.ts";
import { needsRoot } from "./netnsExec.ts";
import { ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

/** Docker's name server, in every container of a user-defined network. */
export const EMBEDDED_DNS = "127.0.0.11";

/** What hosts(5) and resolv.conf(5) say about IPv4. */
export interface Resolver {
  readonly hosts: readonly (readonly string[])[];
  readonly servers: readonly string[];
  readonly search: readonly string[];
}

const linesOf = (text: string): string[][] =>
  text.split("\n").map((line) => line.replace(/#.*/, "").trim().split(/\s+/));

/** The entries of a hosts file, each an address and its names. */
export const readHosts = (text: string): string[][] => linesOf(text).filter(([address = ""]) => isAddress(address));

/** That of a container, or else of the host. Root reads the engine's copies, which needs no program in the image. */
export async function resolverOf(session: HostSession, container?: Container): Promise<Resolver> {
  const read = async (file: string, copy = file) => {
    const direct = container && needsRoot(session) ? undefined : await session.read(["cat", copy]);
    const text = direct ?? (container && (await session.read(["docker", "exec", container.name, "cat", file])));
    if (text === undefined) throw new ProbeError(`${file} of ${container?.name ?? "the host"} could not be read`);
    return text;
  };
  const { hostsFile, resolverFile } = container?.details ?? {};
  const [hosts, settings] = await Promise.all([read("/etc/hosts", hostsFile), read("/etc/resolv.conf", resolverFile)]);
  const valuesOf = (wanted: string) => linesOf(settings).flatMap(([key, ...values]) => (key === wanted ? values : []));
  return {
    hosts: readHosts(hosts),
    servers: valuesOf("nameserver").filter(isAddress).slice(0, 3),
    search: valuesOf("search").filter((domain) => domain !== "."),
  };
}
