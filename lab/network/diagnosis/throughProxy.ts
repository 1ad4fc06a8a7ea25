import { isIP } from "node:net";
import { isAddress, isInside } from "../../../components/lib/cidr.ts";
import { PRIVATE } from "../../../components/lib/util/ranges.ts";
import type { Container } from "../../hosts/containers.ts";
import { type Finding, problem, withRemark } from "../../hosts/finding.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import { sh } from "../../hosts/shell.ts";
import { nearestAddress, type PathEndpoint } from "../trace/ends.ts";
import type { NamespaceGraph } from "../trace/namespaceGraph.ts";
import { isLoopback } from "../trace/path.ts";
import { containerMeant } from "./causes/names.ts";
import { usingProxy } from "./exposingFixes.ts";
import { type HttpProxy, proxyIn, proxyOf, proxyVariablesOfEngine } from "./proxy.ts";
import { reachName } from "./questions.ts";
import { type Diagnosis, merged } from "./reach.ts";
import type { TargetService } from "./service.ts";

/**
 * The same as {@link reachName}, but as an HTTP client does it: through the proxy that the sender's
 * variables name.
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
  if (!mayNeedProxy)
    return merged(
      { untested: [`the proxy: ${detour(from, proxy, name)} (ask with a URL)`] },
      direct,
    );
  const untested = [`programs that ignore the proxy, which would fail: ${direct.faults[0]?.what}`];
  return merged(await reachThrough(graph, from, proxy, name), { untested });
}

const detour = (from: PathEndpoint, proxy: HttpProxy, name: string): string =>
  `${from.name} sends HTTP for ${name} to the proxy ${proxy.name}:${proxy.port}`;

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
    ((await containerMeant(from, name)) && !(await containerMeant(from, proxy.name)));
  if (isBehindProxy) {
    const what = `${detour(from, proxy, name)}, for which that name means something else or nothing`;
    const fix = sh`create ${from.name} again with ${name} in no_proxy and NO_PROXY`;
    return merged({ faults: [problem("proxy-detour", what, fix)] });
  }
  return merged(
    {
      rows: [["proxy", detour(from, proxy, name)]],
      untested: [`whether the proxy admits and reaches ${name}`],
    },
    await reachName(graph, from, proxy.name, { port: proxy.port }),
  );
}

/**
 * Replaces the faults of the direct way if the engine uses a proxy that the container reaches too.
 */
async function withEnginesProxy(
  graph: NamespaceGraph,
  from: PathEndpoint,
  container: Container,
  { scheme, name }: { readonly scheme: string; readonly name: string },
  direct: Diagnosis,
): Promise<Diagnosis> {
  // The container has a proxy, and its no_proxy excludes the target on purpose.
  if (proxyOf(container, scheme)) return direct;
  const variables = (await ifSeen(proxyVariablesOfEngine(from.netns.host.session))) ?? [];
  const proxy = proxyIn(variables, scheme, name);
  if (!proxy) return direct;
  const { root } = await graph.hostNamespaces(from.netns.host);
  const address = isOwnMachine(proxy.name)
    ? await nearestAddress(graph, from.netns, root)
    : proxy.name;
  if (address === undefined) return direct;
  const { faults } = await reachName(graph, from, address, { port: proxy.port });
  // A proxy on the host's loopback works, but must also listen where the container reaches it.
  if (faults.some(({ id }) => id !== "listener-address")) return direct;

  const url = `${proxy.protocol}//${address.includes(":") ? `[${address}]` : address}:${proxy.port}`;
  const what = `${from.name} has no proxy, and fails without; its engine uses the proxy ${proxy.name}:${proxy.port}, as docker info shows`;
  const found = problem("proxy-missing", what, usingProxy(container, url));
  const missing = proxy.hasLogin
    ? withRemark(found, "add the proxy's login, which docker info hides")
    : found;
  return { ...direct, faults: [missing, ...faults] };
}
