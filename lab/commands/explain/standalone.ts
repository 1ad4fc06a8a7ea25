import { hostId, nodeId } from "../../../stacks/topology/nodeId.ts";
import { LabError } from "../../cli/errors.ts";
import { reachName, reachObject } from "../../diagnosis/questions.ts";
import { merged } from "../../diagnosis/reach.ts";
import { stoppedFault } from "../../findings/container.ts";
import { contextOf } from "../../findings/context.ts";
import { COMPOSE_SERVICE, type Container } from "../../observe/containers.ts";
import { observe } from "../../observe/observe.ts";
import { ifSeen } from "../../observe/probeError.ts";
import { atlasOf } from "../../trace/atlas.ts";
import { endAt } from "../../trace/ends.ts";
import type { Explanation } from "./format.ts";
import { explainDiagnosis } from "./path.ts";

const NO_ENVIRONMENT = { urls: {}, hosts: {}, checks: [], topology: { nodes: [], links: [] } };

/** Reads `NAME[:PORT]`. */
export function parseTarget(text: string): { readonly name: string; readonly port: number | undefined } {
  const [, name, digits] = /^((?:\w[\w-]{0,62}\.)*\w[\w-]{0,62}\.?)(?::(\d{1,5}))?$/.exec(text) ?? [];
  const port = digits === undefined ? undefined : Number(digits);
  if (name !== undefined && name.length <= 253 && port !== 0 && (port ?? 1) <= 65_535) return { name, port };
  throw new LabError(
    `expected a name or an IPv4 address, with an optional port, such as db:5432; got ${JSON.stringify(text)}`,
  );
}

/** Follows packets from any container or namespace of this host, or from the host. Undefined if there is no such sender. */
export async function explainStandalone(
  sender: string,
  target: string,
  given?: number,
): Promise<Explanation | undefined> {
  const context = contextOf("", NO_ENVIRONMENT);
  const seen = observe(context.here.session);
  const [containers, namespaces] = await Promise.all([
    ifSeen(seen.containers()),
    seen.namespaces(),
    ifSeen(seen.networks()),
  ]);
  const otherId = (name: string) =>
    name === "host" ? hostId(undefined) : namespaces.includes(name) ? nodeId("namespace", name, undefined) : undefined;
  const [, kind, own = ""] = /^(?:(container|namespace):)?(.*)$/s.exec(sender) ?? [];
  const [key, container] =
    (kind !== "namespace" && sender !== "host" && findSender(containers ?? new Map(), own)) || [];
  const start = key === undefined ? otherId(own) : nodeId("container", key, undefined);
  // An engine that does not answer may have it.
  if (start === undefined) return seen.containers().then(() => undefined);
  const { name, port = given } = parseTarget(target);
  if (container && !container.running)
    return explainDiagnosis(context, own, target, merged({ faults: [stoppedFault(container)] }));

  const atlas = atlasOf(context);
  const from = await endAt(atlas, start);
  const end = containers?.has(name) && name !== "host" ? undefined : otherId(name);
  const found =
    end === undefined
      ? reachName(atlas, from, name, { port })
      : reachObject(atlas, from, await endAt(atlas, end), { port });
  return explainDiagnosis(context, from.name, target, await found);
}

/** By its name, its id or its Compose service. */
function findSender(all: ReadonlyMap<string, Container>, text: string): [string, Container] | undefined {
  const exact = [...all].find(([key, { name }]) => key === text || name === text);
  const others = [...all].filter(
    ([, { id, labels }]) => labels[COMPOSE_SERVICE] === text || (text.length >= 12 && id.startsWith(text)),
  );
  if (exact || others.length < 2) return exact ?? others[0];
  throw new LabError(`${text} has several containers; name one of ${others.map(([, { name }]) => name).join(", ")}`);
}
