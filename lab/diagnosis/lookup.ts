import { changeMount } from "../observe/etc/read.ts";
import { type Finding, problem } from "../observe/finding.ts";
import { addressInHosts, EMBEDDED_DNS, type Resolver, resolverOf } from "../observe/resolver.ts";
import { sh } from "../observe/shell.ts";
import type { Atlas } from "../trace/atlas.ts";
import type { End } from "../trace/ends.ts";
import {
  containerMeant,
  HOST_NAME,
  hostNameMissing,
  unknownContainer,
  unknownName,
  wrongServer,
} from "./causes/names.ts";
import { patienceOf } from "./experiment.ts";
import { type Answer, dnsProbe } from "./probes.ts";
import { type Diagnosis, investigate, merged } from "./reach.ts";
import { searchFor } from "./search.ts";
import { firstOf } from "./verdict.ts";

/** Resolves a name as the sender's programs do, by its hosts file and then its name servers, and finds out why that fails. */
export async function lookUp(
  atlas: Atlas,
  from: End,
  name: string,
): Promise<Diagnosis & { readonly address?: string }> {
  const resolver = await resolverOf(from.netns.host.session, from.container);
  const known = (address: string) => ({
    ...merged({ rows: [["name", `${from.name} knows ${name} as ${address}`]] }),
    address,
  });
  const listed = addressInHosts(resolver.hosts.text, name);
  if (listed !== undefined) return known(listed);
  const ask = (patienceSec: number) =>
    searchFor(name, resolver, (server, each) => dnsProbe(server, each).send(from.netns, patienceSec));
  const answer = await ask(patienceOf(atlas));
  if (answer.addresses?.[0] !== undefined) return known(answer.addresses[0]);

  const { container } = from;
  const meant = container && (await containerMeant(from, name));
  const unknown = await unknownName(from, name);
  const rows = [["name", `${name} does not resolve in ${from.name}`]];
  const faults = await firstOf(
    () => (container && name === HOST_NAME ? hostNameMissing(atlas, from, container, resolver.hosts) : []),
    () => (meant ? unknownContainer(atlas, from, name, meant) : []),
    () => wrongServer(from, resolver),
    () => (answer.addresses || (unknown.fix && !meant) ? [unknown] : []),
  );
  if (faults.length > 0) return merged({ rows, faults });
  // A server may need longer for a name that it has not cached.
  const [late, failure] = await Promise.all([
    ask(2 * patienceOf(atlas)),
    serverFailure(atlas, from, resolver, name, answer),
  ]);
  if (late.addresses?.[0] !== undefined) return known(late.addresses[0]);
  return merged({ rows }, late.addresses ? { faults: [unknown] } : failure);
}

/** Follows a query to the server that fails: Docker's own, or the one that it forwards to. */
async function serverFailure(
  atlas: Atlas,
  from: End,
  { servers: [first], settings }: Resolver,
  name: string,
  answer: Answer,
): Promise<Partial<Diagnosis>> {
  const { netns, container } = from;
  const forwards =
    first === EMBEDDED_DNS && container && (await dnsProbe(first, container.name).send(netns, patienceOf(atlas))).ok;
  // Only a server that the container was given is known; the engine picks others from several files.
  const server = forwards ? container.details.dns[0] : first;
  // --dns does not change a mounted file.
  const fix =
    container &&
    (settings.copy === undefined && first !== EMBEDDED_DNS
      ? changeMount(settings, container, sh`it needs a nameserver that answers`)
      : sh`create ${container.name} again with --dns ADDRESS, or set dns in /etc/docker/daemon.json`);
  const failing: Finding = problem(
    "name-upstream",
    `the name server ${server ?? "of the host"} does not resolve ${name} for ${from.name} (${answer.result})`,
    fix,
  );
  if (server === undefined) return { faults: [failing] };
  const found = await investigate(atlas, netns, undefined, dnsProbe(server, name), answer);
  const causes = found.faults.filter((each) => each.fix !== undefined);
  return { ...found, faults: causes.length > 0 ? causes : [failing] };
}
