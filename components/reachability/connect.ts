import { readScriptWithoutComments } from "../internal/shell/scriptText.ts";
import { stripControlCharacters } from "../internal/util/controlCharacters.ts";
import { quote } from "../internal/util/quote.ts";

// The TCP probe that the component `Reachability` and the checks of labs share. This file does not
// import Pulumi.

const CONNECT_SCRIPT = readScriptWithoutComments(new URL("connect.sh", import.meta.url));
const ROUTE_SCRIPT = readScriptWithoutComments(new URL("route.sh", import.meta.url));

/** Seconds without a response after which a connection counts as silent. */
const PATIENCE_SEC = 3;

export interface Endpoint {
  /** The IP address to connect to, or a hostname that is resolved where the TCP probe runs. */
  readonly address: string;
  readonly port: number;
}

/**
 * The results of a connection attempt. `unknown` means that the name does not resolve. `unrouted`
 * means that no packet was sent, because only the default route leads to the address.
 */
const OUTCOMES = ["open", "refused", "silent", "unreachable", "unknown", "unrouted"] as const;
export type Outcome = (typeof OUTCOMES)[number];

/** Thrown if the probe could not run, so that nothing is known about the connection. */
export class ProbeFailure extends Error {}

/**
 * Returns a command that tries a TCP connection to each endpoint. The label is in each result, to
 * tell the command's output apart from the output of other probes.
 */
export const connectCommand = (label: string, endpoints: readonly Endpoint[]): string[] => [
  "sh",
  "-c",
  CONNECT_SCRIPT,
  "sh",
  label,
  String(PATIENCE_SEC),
  ...endpoints.flatMap(({ address, port }) => [address, String(port)]),
];

/** The id of an image, or an almost empty image that gets its programs from `mounts`. */
export type ProbeImage = string | { readonly name: string; readonly mounts: readonly string[] };

/**
 * Wraps a command so that it runs in a temporary container of `image`, in the network namespace
 * `network` (`host` or `container:ID`). The probed container then needs no shell, and the user
 * needs no root.
 */
export const inNetworkOf = (
  network: string,
  image: ProbeImage,
  [program = "", ...args]: readonly string[],
  options: readonly string[] = ["--user=65534"],
): string[] => [
  ...["docker", "run", "--rm", `--network=${network}`, "--pull=never", "--no-healthcheck"],
  ...["--read-only", "--cap-drop=ALL", "--security-opt=no-new-privileges", ...options],
  `--entrypoint=${program}`,
  ...(typeof image === "string" ? ["--", image] : [...image.mounts, "--", image.name]),
  ...args,
];

/**
 * Returns a command for the engine's host that connects to the endpoint from the network namespace
 * `network`, but only if that namespace or the host has a route to the address other than the
 * default route. By the default route the packet would leave the host, and an unrelated machine
 * with the same address could accept the connection.
 */
export function connectIfRouted(
  network: string,
  image: ProbeImage,
  label: string,
  endpoint: Endpoint,
): string[] {
  const shellLine = (namespace: string, command: readonly string[]): string =>
    inNetworkOf(namespace, image, command).map(quote).join(" ");
  const readRoute = ["sh", "-c", ROUTE_SCRIPT, "sh", endpoint.address];
  const script = [
    "set -e",
    `sender=$(${shellLine(network, readRoute)})`,
    `host=$(${shellLine("host", readRoute)})`,
    'case "$sender $host" in',
    `"default default") echo ${quote(`${outputPrefix(label, endpoint)}unrouted`)} ;;`,
    `*specific*) ${shellLine(network, connectCommand(label, [endpoint]))} ;;`,
    "esac",
  ];
  return ["sh", "-c", script.join("\n")];
}

export const outputPrefix = (label: string, { address, port }: Endpoint): string =>
  `<dockernet:tcp> ${label} ${address} ${port} `;

/**
 * Finds the result of the connection to an endpoint, such as `open` or `refused`, in a TCP probe's
 * output. Throws a ProbeFailure if the output has no result for the endpoint.
 */
export function outcomeIn(printed: string, label: string, endpoint: Endpoint): Outcome {
  const prefix = outputPrefix(label, endpoint);
  const lines = printed.replaceAll(/(?!\n)\p{Cc}/gu, "").split("\n");
  const reported = lines.find((line) => line.startsWith(prefix))?.slice(prefix.length);
  const outcome = OUTCOMES.find((each) => each === reported);
  if (outcome) return outcome;
  const reason = reported?.replace(/^failed /, "") || lastErrorIn(printed);
  throw new ProbeFailure(`the probe could not run: ${reason}`);
}

/** Returns the last line of a probe's output that is neither a result nor a closing line of docker. */
export const lastErrorIn = (printed: string): string =>
  printed
    .split("\n")
    .map(stripControlCharacters)
    .findLast(
      (line) =>
        !/^(<dockernet:|(See|Run) 'docker |(Error: )?failed to start containers|$)/.test(line),
    ) ?? "it printed nothing";
