import { once } from "node:events";
import { createInterface } from "node:readline";
import * as pulumi from "@pulumi/pulumi";
import { perRun } from "../../internal/pulumi/sdk.ts";
import { LOCAL_SHELL, openShell } from "../../internal/shell/hostShell.ts";
import { LOCAL_PREAMBLE, readScript } from "../../internal/shell/scriptText.ts";
import type { PinnedLogin } from "../../internal/ssh/account.ts";
import { pinnedLogin } from "../../internal/ssh/login.ts";
import { sessionFor } from "../../internal/ssh/sessions.ts";
import { PROBE_MARK } from "../../internal/state/scriptRun.ts";
import { stripControlCharacters } from "../../internal/util/controlCharacters.ts";
import { quote } from "../../internal/util/quote.ts";
import { errorTail } from "../../internal/util/run.ts";
import { startProbeDeadline } from "./probeDeadline.ts";

/**
 * The result of a drift probe, which tests whether a script's object is still as `up` left it.
 * verbs.sh explains each kind.
 */
export type DriftProbeAnswer =
  | { readonly kind: "holds" }
  | {
      readonly kind: "drifted" | "lost" | "unknown";
      readonly reason: string;
      /** The beginning of the reason, if all probes of the host have failed alike. */
      readonly topic?: string;
    };

/** The host on which a drift probe runs. Without `login`, the probe runs on the workstation. */
export interface ProbeTarget {
  /** The host's name in messages. */
  readonly name?: string;
  readonly login?: PinnedLogin;
  readonly sudo?: boolean;
  readonly slowness: number;
}

interface Question {
  readonly script: string;
  readonly answer: Promise<DriftProbeAnswer>;
  /** Resolves the promise `answer` with the drift probe's result. Only the first call counts. */
  readonly settle: (answer: DriftProbeAnswer) => void;
}

/** How long to collect a host's drift probes before running them as one batch. */
const COLLECT_MS = 20;
const PROBES = readScript(new URL("probes.sh", import.meta.url));

const batches = perRun(() => new Map<string, Question[]>());

/**
 * Runs a host script's drift probe, which is the script's function `holds`. The probes of one host
 * share a shell and run in parallel.
 */
export function runDriftProbe(place: ProbeTarget, script: string) {
  let settle: Question["settle"] = () => undefined;
  const answer = new Promise<DriftProbeAnswer>((resolve) => {
    settle = resolve;
  });
  const waiting = batches();
  const key = JSON.stringify(place);
  const batch = waiting.get(key) ?? [];
  batch.push({ script, answer, settle });
  if (batch.length === 1) {
    waiting.set(key, batch);
    setTimeout(() => {
      waiting.delete(key);
      void askAll(place, batch);
    }, COLLECT_MS);
  }
  return {
    answer,
    withdraw: () => settle({ kind: "unknown", reason: "its answer is no longer needed" }),
  };
}

async function askAll(place: ProbeTarget, questions: readonly Question[]): Promise<void> {
  const problem = await runProbes(place, questions).catch((error: Error) => error.message);
  const topic = `cannot check for drift on ${place.name ?? place.login?.address ?? "this host"}`;
  const reason = `${topic}: ${stripControlCharacters(problem)}`;
  for (const { settle } of questions) settle({ kind: "unknown", reason, topic });
}

/**
 * Runs a batch of drift probes in one shell, and resolves each probe as soon as its result arrives.
 * Returns the reason why any remaining probes got no result.
 */
async function runProbes(
  { slowness, login, sudo }: ProbeTarget,
  questions: readonly Question[],
): Promise<string> {
  const session = login && sessionFor(pinnedLogin(login));
  const deadline = startProbeDeadline(slowness, pulumi.runtime.isDryRun());
  const onLine = (line: string): void => {
    const [mark, index, kind, ...words] = line.split(" ");
    if (mark !== PROBE_MARK) return;
    deadline.noteAnswer();
    questions[Number(index)]?.settle(readAnswer(kind, stripControlCharacters(words.join(" "))));
  };
  const asked = questions.map(
    ({ script }, index) => `printf '%s' ${quote(script)} | run_probe ${index} &`,
  );
  const preamble = session ? PROBES : LOCAL_PREAMBLE + PROBES;
  const limitSec = Math.ceil(deadline.limitMs / 1000) + 1;
  const input = [`LIMIT_SEC=${limitSec}`, preamble, ...asked, "wait\n"].join("\n");

  const withdrawal = new AbortController();
  const { signal } = withdrawal;
  const ended = (
    session?.ask({ input, sudo, onLine, signal }) ?? runLocally(input, onLine, signal)
  ).then(
    () => "the probes have ended without a result",
    (error) => errorTail(error, 1),
  );
  const answered = Promise.all(questions.map(({ answer }) => answer)).then(() => "");
  try {
    return await Promise.race([deadline.passed, ended, answered]);
  } finally {
    deadline.cancel();
    // Probes that are still running will be stopped by their own time limit.
    withdrawal.abort();
  }
}

async function runLocally(
  input: string,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const child = openShell(LOCAL_SHELL);
  let stderr = "";
  child.stderr.on("data", (part) => {
    stderr = `${stderr}${part}`.slice(-1000);
  });
  createInterface({ input: child.stdout }).on("line", onLine);
  signal.addEventListener("abort", () => {
    child.kill();
    for (const stream of child.stdio) stream?.destroy();
  });
  child.stdin.end(input);
  const [code] = await once(child, "close");
  if (code !== 0) throw Object.assign(new Error(`exit code ${code}`), { stderr });
}

function readAnswer(kind: string | undefined, reason: string): DriftProbeAnswer {
  if (kind === "holds") return { kind };
  return kind === "drifted" || kind === "lost" ? { kind, reason } : { kind: "unknown", reason };
}
