import { distance } from "fastest-levenshtein";
import { hostId, hostOf, parseNodeId } from "../../../components/lib/util/nodeId.ts";
import { NODE_KINDS } from "../../../stacks/topology/parts.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { LabError } from "../../hosts/errors.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { contextOf, type EnvironmentContext, namesOf } from "../../verify/findings/context.ts";
import type { Finder, FoundObject } from "./finder.ts";
import type { Explanation } from "./format.ts";
import { findAddress } from "./kinds/address.ts";
import { findCheck } from "./kinds/check.ts";
import { findContainer } from "./kinds/container.ts";
import { findHost } from "./kinds/host.ts";
import { findInterface } from "./kinds/interface.ts";
import { findMember } from "./kinds/member.ts";
import { findNamespace } from "./kinds/namespace.ts";
import { findNetwork } from "./kinds/network.ts";
import { findPort } from "./kinds/port.ts";
import { explainPath } from "./path.ts";
import { parseTarget } from "./target.ts";

/** Kinds of objects that can be explained, in order of priority. */
const KINDS: Readonly<Record<string, Finder>> = {
  address: findAddress,
  check: findCheck,
  host: findHost,
  container: findContainer,
  network: findNetwork,
  namespace: findNamespace,
  port: findPort,
  member: findMember,
  interface: findInterface,
};

/** Says what an object is and what is wrong with it; probes of an address go to this TCP port. */
export async function explain(
  environment: string,
  outputs: Outputs,
  object: string,
  port?: number,
): Promise<Explanation> {
  const found = await findObject(contextOf(environment, outputs), object);
  return found.explain(port);
}

/** Follows packets from one object to another. */
export async function explainWay(
  environment: string,
  outputs: Outputs,
  from: string,
  to: string,
  port?: number,
): Promise<Explanation> {
  const context = contextOf(environment, outputs);
  // An address with a port, and `port:80`, name a published port.
  const [, name = to, named] = /^(?!port:|[\d.]+:)(.+):(\d+)$/.exec(to) ?? [];
  const wanted = named === undefined ? port : parseTarget(`port:${named}`).port;
  return explainPath(
    context,
    (await findNode(context, from)).id,
    (await findNode(context, name)).id,
    wanted,
  );
}

/**
 * Finds the object of `[KIND:]NAME[@HOST]`. Kinds are tried in the order of their list, and this
 * host before the others. Throws if there is no object of that name.
 */
async function findObject(context: EnvironmentContext, text: string): Promise<FoundObject> {
  const [, kind = "", rest = ""] = /^(?:([a-z]+)[: ])?(.*)$/.exec(text) ?? [];
  const isKind = Object.hasOwn(KINDS, kind);
  const { name: given, on } = parseNodeId(isKind ? `${kind}:${rest}` : `:${text}`);
  const mayBeService = !isKind || kind === "container";
  const name = (mayBeService ? containerOfService(context, given) : undefined) ?? given;
  const hosts = context.hosts.filter(
    (host) => on === undefined || host.on === on || host.name === on,
  );
  for (const find of isKind ? [KINDS[kind]] : Object.values(KINDS)) {
    const found = await find?.(context, hosts, name);
    if (found) return found;
  }
  for (const { name: where, session } of hosts) {
    await session.containers().catch((error) => {
      throw new LabError(`cannot search for ${name} on ${where}: ${error.message}`);
    });
  }
  throw new LabError(
    `environment ${context.environment} has no object ${name}; ${hint(context, name)}; ` +
      `an object is [KIND:]NAME[@HOST], and the kinds are ${Object.keys(KINDS).join(", ")}`,
  );
}

/** The first container of a service of the lab `app`. */
const containerOfService = ({ outputs }: EnvironmentContext, service: string): string | undefined =>
  outputs.topology.nodes.find(({ facts }) => facts.service === service)?.name;

/** The same for an object that packets can come from or go to, in the state or not. */
export async function findNode(context: EnvironmentContext, text: string): Promise<TopologyNode> {
  const { id, name } = await findObject(context, text);
  const node = context.outputs.topology.nodes.find((each) => each.id === id);
  if (node) return node;
  const kind = NODE_KINDS.find((each) => id?.startsWith(`${each}:`));
  if (id !== undefined && kind) return { id, kind, name, in: hostId(hostOf(id)), facts: {} };
  throw new LabError(
    `${name} cannot be a source or destination; name a host, container, namespace, network, published port or etcd member`,
  );
}

const SHOWN = 5;

/** Names like this one, without the environment's prefix. */
function hint(context: EnvironmentContext, name: string): string {
  const { topology, checks } = context.outputs;
  const known = [
    ...topology.nodes.map((node) => node.facts.service ?? node.name),
    ...checks.map(({ id }) => id),
  ];
  const [prefix = ""] = namesOf(context, "");
  const short = [...known, ...context.hosts.map((host) => host.name)].map((each) =>
    each.startsWith(prefix) ? each.slice(prefix.length) : each,
  );
  const near = [...new Set(short)]
    .map((each) => ({
      each,
      far: each.includes(name) || name.includes(each) ? 0 : distance(each, name),
    }))
    .filter(({ far }) => far <= Math.ceil(name.length / 3))
    .sort((a, b) => a.far - b.far)
    .slice(0, SHOWN)
    .map(({ each }) => each);
  return near.length > 0
    ? `similar names: ${near.join(", ")}`
    : `npx lab inspect ${context.environment} lists all objects`;
}
