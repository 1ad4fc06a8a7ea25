import { isIP } from "node:net";
import {
  type Finding,
  isAddress,
  isInside,
  PRIVATE,
  problem,
  sh,
  withRemark,
} from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import { nearestAddress, type PathEndpoint } from "../trace/ends.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { isLoopback } from "../trace/path.ts";
import { likeliestContainerNamed } from "./causes/names.ts";
import { useProxyAdvice } from "./exposingFixes.ts";
import { type HttpProxy, proxyIn, proxyOf, proxyVariablesOfEngine } from "./proxy.ts";
import { reachName } from "./questions.ts";
import { type Diagnosis, mergeDiagnoses } from "./reach.ts";
import type { TargetService } from "./service.ts";

/**
 * Diagnoses a connection like {@link reachName}, but as an HTTP client would connect: through the
 * proxy in the sender's environment variables, if there is one.
 */
export async function reachAsClient(
  graph: NamespaceGraph,
  from: PathEndpoint,
  name: string,
  service: TargetService,
): Promise<Diagnosis> {
  const { container } = from;
  const { scheme = service.port === 443 ? "https" : "http" } = service;
  if (!container || !/^https?$/.test(scheme)) return reachName(graph, from, name, service);
  const proxy = proxyOf(container, scheme, name);
  const isUrl = service.scheme !== undefined;
  if (proxy && isUrl) return reachThrough(graph, from, proxy, name);

  const direct = await reachName(graph, from, name, service);
  const isHttp =
    isUrl || (service.protocol === undefined && (service.port === 80 || service.port === 443));
  const mayNeedProxy =
    isHttp && isPublic(name) && direct.faults.length > 0 && direct.faults.every(isUnexplained);
  if (!proxy)
    return mayNeedProxy
      ? withEnginesProxy(graph, from, container, { scheme, name }, direct)
      : direct;
  if (!mayNeedProxy) return mergeDiagnoses(proxyNote(from, name, scheme), direct);
  const untested = [`programs that ignore the proxy, which would fail: ${direct.faults[0]?.what}`];
  return mergeDiagnoses(await reachThrough(graph, from, proxy, name), { untested });
}

/** Notes that the sender's HTTP clients would not take the direct path that was probed. */
export function proxyNote(from: PathEndpoint, name: string, scheme = "http"): Partial<Diagnosis> {
  const proxy = from.container && proxyOf(from.container, scheme, name);
  if (!proxy) return {};
  return { rows: [proxyRow(from, proxy, name)], untested: ["the proxy (ask with a URL)"] };
}

const detour = (from: PathEndpoint, proxy: HttpProxy, name: string): string =>
  `${from.name} sends HTTP for ${name} to the proxy ${proxy.name}:${proxy.port}`;

const proxyRow = (from: PathEndpoint, proxy: HttpProxy, name: string): string[] => [
  "proxy",
  `${detour(from, proxy, name)}, because no_proxy does not list ${name}`,
];

const isUnexplained = ({ id, fix }: Finding): boolean =>
  fix === undefined || id === "name-upstream";

function isPublic(name: string): boolean {
  if (!isIP(name)) return name.includes(".");
  return isAddress(name) && !isLoopback(name) && !PRIVATE.some((range) => isInside(range, name));
}

const isOwnMachine = (name: string): boolean => name === "localhost" || isLoopback(name);

async function reachThrough(
  graph: NamespaceGraph,
  from: PathEndpoint,
  proxy: HttpProxy,
  name: string,
): Promise<Diagnosis> {
  const isBehindProxy =
    isOwnMachine(name) ||
    ((await likeliestContainerNamed(graph, from, name)) &&
      !(await likeliestContainerNamed(graph, from, proxy.name)));
  if (isBehindProxy) {
    const what = `${detour(from, proxy, name)}, where that name is unknown or means another machine`;
    const fix = sh`create ${from.name} again with ${name} in no_proxy and NO_PROXY`;
    return mergeDiagnoses({ faults: [problem("proxy-detour", what, fix)] });
  }
  return mergeDiagnoses(
    {
      rows: [proxyRow(from, proxy, name)],
      untested: [`whether the proxy admits and reaches ${name}`],
    },
    await reachName(graph, from, proxy.name, { port: proxy.port }),
  );
}

/**
 * Replaces the findings of a failed direct connection with the advice to use the engine's HTTP
 * proxy, if the engine has a proxy that the container can also reach.
 */
async function withEnginesProxy(
  graph: NamespaceGraph,
  from: PathEndpoint,
  container: Container,
  { scheme, name }: { readonly scheme: string; readonly name: string },
  direct: Diagnosis,
): Promise<Diagnosis> {
  // If the container already has an HTTP proxy and still connected directly, its no_proxy variable
  // deliberately excludes this target. So do not suggest the engine's proxy.
  if (proxyOf(container, scheme)) return direct;
  const variables = (await ignoreProbeError(proxyVariablesOfEngine(from.netns.host.session))) ?? [];
  const proxy = proxyIn(variables, scheme, name);
  if (!proxy) return direct;
  const { root } = await graph.hostNamespaces(from.netns.host);
  const address = isOwnMachine(proxy.name)
    ? await nearestAddress(graph, from.netns, root)
    : proxy.name;
  if (address === undefined) return direct;
  const { faults } = await reachName(graph, from, address, { port: proxy.port });
  // Suggest the engine's HTTP proxy only if the container reaches it, or if the only problem is the
  // proxy's listen address (such as the host's loopback). That problem is then reported too.
  if (faults.some(({ id }) => id !== "listener-address")) return direct;

  const url = `${proxy.protocol}//${address.includes(":") ? `[${address}]` : address}:${proxy.port}`;
  const what =
    `${from.name} has no proxy, and its direct connection fails; its engine ` +
    `uses the proxy ${proxy.name}:${proxy.port}, as docker info shows`;
  const found = problem("proxy-missing", what, useProxyAdvice(container, url));
  const missing = proxy.hasLogin
    ? withRemark(found, "add the proxy's login, which docker info hides")
    : found;
  return { ...direct, faults: [missing, ...faults] };
}
