import type { Container } from "../../hosts/containers.ts";
import { changeMount, etcFile } from "../../hosts/etc/read.ts";
import { type Finding, problem } from "../../hosts/finding.ts";
import { observe } from "../../hosts/observe.ts";
import { readHosts } from "../../hosts/resolver.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { sh } from "../../hosts/shell.ts";

/** Further foreign entries are only counted, and further names of an entry are left out. */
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
  // With the host's network, it is a copy of the host's file.
  if (details.networkMode === "host") return [];
  const file = await etcFile(session, "hosts", container);
  const containers = await observe(session).containers();
  const links = [...details.links].map(([alias, target]) => ({
    alias,
    address: Object.values(containers.get(target)?.addresses ?? {}).find((each) => each !== ""),
  }));
  const written = new Set([
    ...Object.values(addresses),
    ...links.map(({ address }) => address),
    ...details.extraHosts.map((each) => each.replace(/^[^:]*:/, "")),
  ]);
  // When a container leaves a network, the engine keeps the entry of the container's own name.
  const isOwn = (names: readonly string[]) => names.every((each) => each === details.hostname);
  const shown: string[] = [];
  let foreign = 0;
  let lacking = links;
  for (const [address = "", ...names] of readHosts(file.text)) {
    if (address.startsWith("127.")) continue;
    lacking = lacking.filter((link) => link.address !== address || !names.includes(link.alias));
    if (written.has(address) || isOwn(names)) continue;
    foreign++;
    if (foreign <= MAX_SHOWN) shown.push([address, ...names.slice(0, MAX_SHOWN)].join(" "));
  }
  const fix =
    file.copy === undefined
      ? changeMount(file, container, sh`remove it`)
      : sh`docker restart ${name}`;
  const has = (what: string) =>
    problem("hosts-file", `/etc/hosts in the container ${name} has ${what}`, fix);
  return [
    ...shown.map((entry) => has(`an entry that Docker did not write: ${entry}`)),
    ...(foreign > MAX_SHOWN ? [has(`${foreign} such entries in all`)] : []),
    ...expected
      .filter((alias) => !details.links.has(alias))
      .map((alias) =>
        problem(
          "link-missing",
          `the container ${name} has no link named ${alias}, but the state has one`,
        ),
      ),
    ...lacking.map(({ alias, address = "the other container has no address" }) =>
      problem(
        "hosts-file",
        `/etc/hosts in the container ${name} lacks the entry of its link ${alias}: ${address}`,
        fix,
      ),
    ),
  ];
}
