import type { Container } from "../observe/containers.ts";
import { type Finding, problem } from "../observe/finding.ts";
import { type Host, observe } from "../observe/observe.ts";
import { readHosts } from "../observe/resolver.ts";
import { sh } from "../observe/shell.ts";

/** Returns the faults of a container's /etc/hosts (hosts(5)), which Docker writes when the container starts. */
export async function hostsFileFaults(
  { session }: Host,
  { name, addresses, details }: Container,
  expected: readonly string[],
): Promise<Finding[]> {
  // With the host's network, it is a copy of the host's file.
  if (details.networkMode === "host") return [];
  const text = await session.read(["docker", "exec", name, "cat", "/etc/hosts"]);
  if (text === undefined) return [];
  const entries = readHosts(text).filter(([address = ""]) => !address.startsWith("127."));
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
  const fix = sh`docker restart ${name}`;
  return [
    ...entries
      .filter(([address, ...names]) => !written.has(address) && !isOwn(names))
      .map((entry) => {
        const what = `/etc/hosts in the container ${name} has an entry that Docker did not write: ${entry.join(" ")}`;
        return problem("hosts-file", what, fix);
      }),
    ...expected
      .filter((alias) => !details.links.has(alias))
      .map((alias) =>
        problem("link-missing", `the container ${name} has no link named ${alias}, but the state has one`),
      ),
    ...links
      .filter(({ alias, address }) => !entries.some(([at, ...names]) => at === address && names.includes(alias)))
      .map(({ alias, address = "the other container has no address" }) =>
        problem(
          "hosts-file",
          `/etc/hosts in the container ${name} lacks the entry of its link ${alias}: ${address}`,
          fix,
        ),
      ),
  ];
}
