import type * as pulumi from "@pulumi/pulumi";
import pLimit from "p-limit";
import type { Engine } from "../../host/engine/engine.ts";
import { secretIf } from "../../internal/pulumi/gated.ts";
import { runCountOf } from "../../internal/pulumi/onDemand.ts";
import { perRun, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { stdinShellCommand } from "../../internal/shell/hostShell.ts";
import { packed } from "../../internal/shell/packed.ts";
import {
  assignments,
  LOCAL_PREAMBLE,
  WITHOUT_DOCKER_DEFAULTS,
} from "../../internal/shell/scriptText.ts";
import { openSharedLogin } from "../../internal/shell/sharedLogin.ts";
import { type ProbeRecord, subjectLine, trialLine } from "../../internal/state/records/probe.ts";
import { digest } from "../../internal/util/digest.ts";
import { quote } from "../../internal/util/quote.ts";
import type { ProbeImage } from "../../reachability/connect.ts";
import { declareProbe, WORKSTATION } from "../../reachability/probeStep.ts";
import type { ProjectContext } from "../connect/types.ts";

// A probe of a Compose project may need several engines at once. So its step runs on the
// workstation, and sends a script to each engine.

const MOUNTS = ["/usr", "/bin", "/lib"].map(
  (folder) => `--mount=type=bind,source=${folder},target=${folder},readonly`,
);

/** The name is the same at each attempt, so a probe removes what a killed probe has left. */
export const temporaryName = (purpose: unknown): string => `dockernet-probe-${digest(purpose)}`;

export async function probeImageOf({ args }: ProjectContext, name: string): Promise<ProbeImage> {
  return (await valueIfKnown(args.probeImage)) ?? { name, mounts: MOUNTS };
}

/** Returns the start of a script for an engine, with the variable of borrow.sh. */
export const preambleFor = ({ shell }: Engine, image: ProbeImage): string[] => [
  shell.login === undefined ? LOCAL_PREAMBLE : WITHOUT_DOCKER_DEFAULTS,
  assignments({
    BORROWED: typeof image === "string" ? "" : image.name,
    SLOWNESS: String(Math.ceil(shell.slowness ?? 1)),
  }),
];

/** Returns shell code that runs the script on its standard input where docker reaches the engine. */
export function shellCodeOf({ shell }: Engine): string {
  const exports = Object.entries(shell.environment).map(
    ([name, value]) => `export ${name}=${quote(value)}; `,
  );
  return `(${exports.join("")}exec ${stdinShellCommand(shell).map(quote).join(" ")}) 2>&1`;
}

export const shellLine = (words: readonly string[]): string => words.map(quote).join(" ");

/** Quoting a script that has quoted scripts inside would bloat the Pulumi state. */
export const hereDocument = (lines: readonly string[]): string =>
  ["<<'END OF SCRIPT'", "{", ...lines, "} </dev/null", "END OF SCRIPT"].join("\n");

interface StepScript {
  readonly engines: readonly Engine[];
  /** A digest of everything whose change calls for a new probe. */
  readonly subject: string;
  readonly trial?: object;
  readonly lines: readonly string[];
  readonly last: ProbeRecord | undefined;
}

const hasSecretLogin = (engines: readonly (Engine | undefined)[]): boolean =>
  engines.some((engine) => engine?.shell.isSecret);

/** sshd allows ten sessions on a shared connection, and ssh logs in anew for each further session. */
const PARALLEL_PROBES = 4;
const limiter = perRun(() => pLimit(PARALLEL_PROBES));
const inTurn = <T>(probe: () => Promise<T>): Promise<T> => limiter()(probe);

/** Runs a probe step, and returns the output. Returns undefined if Pulumi skips the step. */
export async function runProbeStep(
  component: pulumi.Resource,
  name: string,
  { engines, subject, trial, lines, last }: StepScript,
): Promise<string | undefined> {
  const record = [subjectLine(subject), ...(trial ? [trialLine(trial)] : [])];
  const code = packed([...lines, "exit 0"].join("\n"), "workstation");
  const text = [...record, code].join("\n");
  const script = secretIf(hasSecretLogin(engines), text);
  const result = await inTurn(async () => {
    for (const engine of engines) await openSharedLogin(engine.shell);
    const step = declareProbe(component, name, {
      action: "probe",
      shell: WORKSTATION,
      script,
      last,
    });
    return valueIfKnown({ create: step.create, stdout: step.stdout });
  });
  // A skipped step still has the output of its last run.
  return runCountOf(result) > runCountOf(last) ? result?.stdout : undefined;
}

/** Declares a probe step that does not run. */
export function keepProbeStep(
  component: pulumi.Resource,
  name: string,
  last: ProbeRecord | undefined,
): void {
  if (last) declareProbe(component, name, { action: "keep" });
}

/** Lists a probe step in a preview, which sends nothing. */
export function announceProbeStep(
  component: pulumi.Resource,
  name: string,
  engines: readonly (Engine | undefined)[],
): void {
  const isSecret = hasSecretLogin(engines);
  declareProbe(component, name, { action: "probe later", shell: WORKSTATION, isSecret });
}
