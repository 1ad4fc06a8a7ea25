import { bareScript } from "../host-script/scriptText.ts";

// The one probe for TCP: that of `Reachability`, and that of the checks of labs. It needs no
// Pulumi.

const SCRIPT = bareScript(new URL("connect.sh", import.meta.url));

/** Seconds without an answer after which a connection counts as silent. */
const PATIENCE_SEC = 3;

export interface Endpoint {
  /** An address, or a name for the sender's resolver. */
  readonly address: string;
  readonly port: number;
}

/** `unknown` means that the name does not resolve. */
const OUTCOMES = ["open", "refused", "silent", "unreachable", "unknown"] as const;
export type Outcome = (typeof OUTCOMES)[number];

/** The probe could not run, so nothing is known. */
export class ProbeFailure extends Error {}

/**
 * The command that connects to these endpoints from where it runs. `label` tells its output from
 * that of other probes.
 */
export const connectCommand = (label: string, endpoints: readonly Endpoint[]): string[] => [
  "sh",
  "-c",
  SCRIPT,
  "sh",
  label,
  String(PATIENCE_SEC),
  ...endpoints.flatMap(({ address, port }) => [address, String(port)]),
];

/**
 * Runs a command in a temporary container of `image`, in the network namespace of another container
 * or of the host. So the other container needs no shell, and the user needs no root. `network` is
 * `host` or `container:ID`.
 */
export const inNetworkOf = (
  network: string,
  image: string,
  [program = "", ...args]: readonly string[],
): string[] => [
  ...["docker", "run", "--rm", `--network=${network}`, "--pull=never", "--no-healthcheck"],
  ...[
    "--read-only",
    "--cap-drop=ALL",
    "--security-opt=no-new-privileges",
    "--user=65534",
    `--entrypoint=${program}`,
  ],
  ...["--", image, ...args],
];

/**
 * The outcome for an endpoint in the output of a probe. Throws a ProbeFailure if the output has
 * none.
 */
export function outcomeIn(printed: string, label: string, { address, port }: Endpoint): Outcome {
  const start = `<dockernet:tcp> ${label} ${address} ${port} `;
  const lines = printed.replaceAll(/(?!\n)\p{Cc}/gu, "").split("\n");
  const said = lines.find((line) => line.startsWith(start))?.slice(start.length);
  const outcome = OUTCOMES.find((each) => each === said);
  if (outcome) return outcome;
  const reason =
    said?.replace(/^failed /, "") ??
    lines.findLast((line) => line !== "" && !line.startsWith("<dockernet:"));
  throw new ProbeFailure(`the probe could not run: ${reason || "it printed nothing"}`);
}
