import { distance } from "fastest-levenshtein";
import { hostId, hostOf, parseNodeId } from "../../../components/internal/index.ts";
import { NODE_KINDS } from "../../../stacks/topology/parts.ts";
import type { TopologyNode } from "../../../stacks/topology/topology.ts";
import { LabError } from "../../hosts/errors.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import {
  candidateObjectNames,
  contextOf,
  type EnvironmentContext,
} from "../../verify/findings/context.ts";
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

/** The kinds of object that `lab explain` knows. If a name is ambiguous, the earlier kind wins. */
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

/**
 * Describes the container, network or other object named in `lab explain`, and the object's faults.
 * If the object's IP address is probed, `port` is the TCP port to try.
 */
export async function explain(
  environment: string,
  outputs: Outputs,
  object: string,
  port?: number,
): Promise<Explanation> {
  const found = await findObject(contextOf(environment, outputs), object);
  return found.explain(port);
}

/**
 * Traces packets between two objects of an environment, such as containers or hosts, given by the
 * names that the user passed to `lab explain`.
 */
export async function explainBetweenObjects(
  environment: string,
  outputs: Outputs,
  from: string,
  to: string,
  port?: number,
): Promise<Explanation> {
  const context = contextOf(environment, outputs);
  // Split a destination NAME:PORT into its parts. `127.0.0.1:80` and `port:80` are not split,
  // because each is the name of a published port.
  const [, name = to, portSuffix] = /^(?!port:|[\d.]+:)(.+):(\d+)$/.exec(to) ?? [];
  const targetPort = portSuffix === undefined ? port : parseTarget(`port:${portSuffix}`).port;
  return explainPath(
    context,
    (await findNode(context, from)).id,
    (await findNode(context, name)).id,
    targetPort,
  );
}

/**
 * Finds the object that `[KIND:]NAME[@HOST]` names. Tries the kinds in the order of `KINDS`, and
 * the workstation before the other hosts. Throws if no object has that name.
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

/** Returns the name of the first container of a Compose service in the `app` lab. */
const containerOfService = ({ outputs }: EnvironmentContext, service: string): string | undefined =>
  outputs.topology.nodes.find(({ facts }) => facts.service === service)?.name;

/**
 * Looks up the name that the user gave as the source or destination of packets, and returns that
 * container, host or other object as a node of the environment's topology. The object need not be
 * recorded in the Pulumi state. Throws if the object cannot send or receive packets.
 */
export async function findNode(context: EnvironmentContext, text: string): Promise<TopologyNode> {
  const { id, name } = await findObject(context, text);
  const node = context.outputs.topology.nodes.find((each) => each.id === id);
  if (node) return node;
  const kind = NODE_KINDS.find((each) => id?.startsWith(`${each}:`));
  if (id !== undefined && kind) return { id, kind, name, in: hostId(hostOf(id)), facts: {} };
  throw new LabError(
    `${name} cannot be a source or destination; name a host, container, ` +
      "namespace, network, published port or etcd member",
  );
}

const MAX_SUGGESTIONS = 5;

/**
 * Suggests known names that are similar to a mistyped name, without the environment's prefix. If no
 * name is similar, suggests `lab inspect`.
 */
function hint(context: EnvironmentContext, name: string): string {
  const { topology, checks } = context.outputs;
  const known = [
    ...topology.nodes.map((node) => node.facts.service ?? node.name),
    ...checks.map(({ id }) => id),
  ];
  const [prefix = ""] = candidateObjectNames(context, "");
  const short = [...known, ...context.hosts.map((host) => host.name)].map((each) =>
    each.startsWith(prefix) ? each.slice(prefix.length) : each,
  );
  const similar = [...new Set(short)]
    .map((candidate) => ({
      candidate,
      edits: candidate.includes(name) || name.includes(candidate) ? 0 : distance(candidate, name),
    }))
    .filter(({ edits }) => edits <= Math.ceil(name.length / 3))
    .sort((a, b) => a.edits - b.edits)
    .slice(0, MAX_SUGGESTIONS)
    .map(({ candidate }) => candidate);
  return similar.length > 0
    ? `similar names: ${similar.join(", ")}`
    : `npx lab inspect ${context.environment} lists all objects`;
}
