import { type Finding, problem, sh } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import { changeMount, etcFile } from "../../hosts/etc/read.ts";
import { readHosts } from "../../hosts/resolver.ts";
import type { ObservedHost } from "../../hosts/session.ts";

/**
 * Limits both the number of unexpected /etc/hosts entries that are shown, and the number of names
 * shown for each entry. Any further entries are only counted.
 */
const MAX_SHOWN = 10;

/**
 * Returns the faults of a container's /etc/hosts (hosts(5)), which Docker writes when the container
 * starts.
 */
export async function hostsFileFaults(
  { session }: ObservedHost,
  container: Container,
  expected: readonly string[],
): Promise<Finding[]> {
  const { name, addresses, details } = container;
  // A container with `--network host` gets a copy of the host's /etc/hosts, so any entry is valid.
  if (details.networkMode === "host") return [];
  const file = await etcFile(session, "hosts", container);
  const containers = await session.containers();
  const links = [...details.links].map(([alias, target]) => ({
    alias,
    address: Object.values(containers.get(target)?.addresses ?? {}).find((each) => each !== ""),
  }));
  const knownAddresses = new Set([
    ...Object.values(addresses),
    ...links.map(({ address }) => address),
    ...details.extraHosts.map((each) => each.replace(/^[^:]*:/, "")),
  ]);
  // When a container leaves a network, Docker keeps the /etc/hosts entry for the container's host
  // name, so that stale entry is not a fault.
  const isOwnHostname = (names: readonly string[]) =>
    names.every((each) => each === details.hostname);
  const shown: string[] = [];
  let foreign = 0;
  let lacking = links;
  for (const [address = "", ...names] of readHosts(file.text)) {
    if (address.startsWith("127.")) continue;
    lacking = lacking.filter((link) => link.address !== address || !names.includes(link.alias));
    if (knownAddresses.has(address) || isOwnHostname(names)) continue;
    foreign++;
    if (foreign <= MAX_SHOWN) shown.push([address, ...names.slice(0, MAX_SHOWN)].join(" "));
  }
  const fix =
    file.copy === undefined
      ? changeMount(file, container, sh`remove it`)
      : sh`docker restart ${name}`;
  const hostsFileProblem = (what: string) =>
    problem("hosts-file", `/etc/hosts in the container ${name} ${what}`, fix);

  const faults = shown.map((entry) =>
    hostsFileProblem(`has an entry that Docker did not write: ${entry}`),
  );
  if (foreign > MAX_SHOWN) faults.push(hostsFileProblem(`has ${foreign} such entries in all`));
  for (const alias of expected) {
    if (details.links.has(alias)) continue;
    const what = `the container ${name} has no link named ${alias}, but the state records that link`;
    faults.push(problem("link-missing", what));
  }
  for (const { alias, address = "the other container has no address" } of lacking) {
    faults.push(hostsFileProblem(`lacks the entry of its link ${alias}: ${address}`));
  }
  return faults;
}
