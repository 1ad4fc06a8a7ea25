import type { SshHost } from "../../host/machines/host.ts";
import type { RemoteEngine } from "../../host/RemoteEngine.ts";
import type { ComposeProjectArgs } from "../args.ts";
import type { ComposeModel } from "../model/types.ts";

// Resolves the names of hosts in the arguments of a Compose project.

type Names = Pick<ComposeProjectArgs, "hosts" | "host" | "placement">;

export function hostOfService(
  { hosts = {}, host, placement = {} }: Names,
  service: string,
): string {
  const placed = Object.hasOwn(placement, service) ? placement[service] : undefined;
  return placed ?? host ?? Object.keys(hosts)[0] ?? "";
}

/** The host's name becomes part of the names of its scripts, which must differ between hosts. */
export function sshHostNamed({ hosts = {} }: Names, name: string): SshHost {
  const host = hosts[name];
  if (!host) throw new Error(`there is no host ${name}`);
  return { ...host, name };
}

export const givenEngineOf = (
  { engines = {} }: ComposeProjectArgs,
  host: string,
): RemoteEngine | undefined => (Object.hasOwn(engines, host) ? engines[host] : undefined);

export function placementProblems(
  model: ComposeModel,
  { hosts, host, placement = {} }: Names,
): string[] {
  const names = Object.keys(hosts ?? {});
  const uses = Object.entries(placement).map(([service, name]) => ({
    key: `placement.${service}`,
    name,
  }));
  if (host !== undefined) uses.push({ key: "host", name: host });
  if (names.length === 0)
    return hosts || uses.length > 0 ? ["hosts: expected at least one host"] : [];

  const expected = `expected one of ${names.join(", ")}`;
  const problems = unknownServiceProblems(model, placement);
  for (const name of names) {
    if (hosts?.[name]?.kind !== "ssh") problems.push(`hosts.${name}: expected a host of kind ssh`);
    if (!/^[A-Za-z0-9][\w.-]*$/.test(name))
      problems.push(
        `hosts: expected a name of letters, digits and _.-, got ${JSON.stringify(name)}`,
      );
  }
  for (const { key, name } of uses) {
    if (!names.includes(name)) problems.push(`${key}: ${expected}, got ${JSON.stringify(name)}`);
  }
  const unplaced = Object.keys(model.services).find((name) => !Object.hasOwn(placement, name));
  if (host === undefined && names.length > 1 && unplaced !== undefined)
    problems.push(`host: ${expected}, because placement does not list ${unplaced}`);
  return problems;
}

export function unknownServiceProblems(
  { services }: ComposeModel,
  placement: Readonly<Record<string, string>>,
): string[] {
  const known = Object.keys(services);
  return Object.keys(placement)
    .filter((service) => !known.includes(service))
    .map((service) => `placement.${service}: no such service; expected one of ${known.join(", ")}`);
}
