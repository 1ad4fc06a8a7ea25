import {
  COMPOSE_PROJECT,
  COMPOSE_SERVICE,
  hostId,
  nodeId,
} from "../../../components/internal/index.ts";
import { type Container, SERVICE_LABEL } from "../../hosts/containers.ts";
import { observe } from "../../hosts/observe.ts";
import { ignoreProbeError, ProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import type { Inventory } from "../inventory.ts";

export interface NamedEndpoint {
  /** The endpoint's id in the topology's format, `KIND:NAME`, such as `container:web`. */
  readonly id: string;
  readonly host: ObservedHost;
  readonly container?: Container;
}

/**
 * Finds the endpoint that the user wrote as `host`, `[container:]NAME` or `[namespace:]NAME`,
 * without needing an environment. `@HOST` chooses among remote hosts, and plain `host` means
 * `nearest`. Returns undefined if no such endpoint exists.
 */
export async function findNamed(
  { hosts, here }: Inventory,
  text: string,
  nearest = here,
): Promise<NamedEndpoint | undefined> {
  const chosen = hosts.find(({ on }) => on !== undefined && text.endsWith(`@${on}`));
  if (chosen) return findOn(chosen, text.slice(0, text.lastIndexOf("@")));
  if (text === "host") return findOn(nearest, text);
  const results = await Promise.all(hosts.map((host) => findOn(host, text)));
  const found = results.filter((result) => result !== undefined);
  const services = found.map(({ id, container }) => container?.labels[SERVICE_LABEL] ?? id);
  if (new Set(services).size < 2) return found[0];
  const choices = found.map(({ host }) => `${text}@${host.on}`);
  throw new ProbeError(`${text} is on several hosts; name one of ${choices.join(", ")}`);
}

async function findOn(host: ObservedHost, text: string): Promise<NamedEndpoint | undefined> {
  const { session, on } = host;
  if (text === "host") return { id: hostId(on), host };
  const seen = observe(session);
  const [containers, namespaces] = await Promise.all([
    ignoreProbeError(seen.containers()),
    seen.namespaces(),
    ignoreProbeError(seen.networks()),
  ]);
  const [, kind, name = ""] = /^(?:(container|namespace):)?(.*)$/s.exec(text) ?? [];
  const found = kind !== "namespace" && containers && findContainer(containers, name);
  if (found) return { id: nodeId("container", found[0], on), host, container: found[1] };
  if (kind !== "container" && namespaces.includes(name))
    return { id: nodeId("namespace", name, on), host };
  // If the engine did not respond, the container may still exist. Rethrow the engine's error
  // instead of reporting "not found".
  await seen.containers();
  return undefined;
}

/**
 * Finds a container by its name, id, IP address or Compose service. For a service with several
 * replicas, returns the first replica.
 */
function findContainer(
  all: ReadonlyMap<string, Container>,
  text: string,
): [string, Container] | undefined {
  const exact = [...all].find(([key, { name }]) => key === text || name === text);
  const others = [...all].filter(
    ([, { id, labels, addresses }]) =>
      labels[COMPOSE_SERVICE] === text ||
      (text.length >= 12 && id.startsWith(text)) ||
      (text !== "" && Object.values(addresses).includes(text)),
  );
  const projects = new Set(others.map(([, { id, labels }]) => labels[COMPOSE_PROJECT] ?? id));
  if (exact || projects.size < 2) return exact ?? others[0];
  throw new ProbeError(
    `${text} matches several containers; ` +
      `name one of ${others.map(([, { name }]) => name).join(", ")}`,
  );
}
