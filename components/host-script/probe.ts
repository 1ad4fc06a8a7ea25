import { once } from "node:events";
import { createInterface } from "node:readline";
import * as pulumi from "@pulumi/pulumi";
import { probeRunState } from "../lib/pulumi/probing.ts";
import { perRun } from "../lib/pulumi/sdk.ts";
import { stripControlCharacters } from "../lib/util/controlCharacters.ts";
import { quote } from "../lib/util/quote.ts";
import { type HostShell, LOCAL_SHELL, openShell } from "./hostShell.ts";
import type { Login } from "./lastRun.ts";
import { withLogin } from "./login.ts";
import { startProbeDeadline } from "./probeDeadline.ts";
import { LOCAL_PREAMBLE, readScript } from "./scriptText.ts";

/** The prefix of every result line that a drift probe prints (see verbs.sh and probes.sh). */
export const PROBE_MARK = "<dockernet:probe>";

/**
 * The result of a drift probe, which tests whether a script's object is still as `up` left it.
 * verbs.sh explains each kind.
 */
export type DriftProbeAnswer =
  | { readonly kind: "holds" }
  | { readonly kind: "drifted" | "lost" | "unknown"; readonly reason: string };

/** The host on which a drift probe runs. Without `login`, the probe runs on the workstation. */
export interface ProbeTarget {
  /** The host's name in messages. */
  readonly name?: string;
  readonly login?: Login;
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
 * share a connection and run in parallel.
 */
export function runDriftProbe({
  script,
  place,
}: {
  readonly script: string;
  readonly place: ProbeTarget;
}) {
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
  const { name, login, sudo } = place;
  const address = login && `${login.host}:${login.port ?? 22}`;
  const run = async (): Promise<string> => {
    if (!login || !address) return (await runProbes(LOCAL_SHELL, place, questions)).problem;
    const known = probeRunState().silent.get(address);
    if (known !== undefined) return known;
    const { problem, isSilent } = await withLogin(login, place.slowness, (shell, onAnswer) =>
      runProbes({ ...shell, sudo }, place, questions, onAnswer),
    );
    if (isSilent) probeRunState().silent.set(address, problem);
    return problem;
  };
  const problem = await run().catch((error: Error) => error.message);
  const reason = `cannot check for drift on ${name ?? login?.host ?? "this host"}: ${stripControlCharacters(problem)}`;
  for (const { settle } of questions) settle({ kind: "unknown", reason });
}

/**
 * Runs a batch of drift probes in one shell, and resolves each probe as soon as its result arrives.
 * Returns the reason why any remaining probes got no result.
 */
async function runProbes(
  shell: HostShell,
  { slowness, login }: ProbeTarget,
  questions: readonly Question[],
  onAnswer?: () => void,
): Promise<{ readonly problem: string; readonly isSilent: boolean }> {
  const child = openShell(shell);
  const deadline = startProbeDeadline(slowness, pulumi.runtime.isDryRun());
  let hasAnswered = false;
  let errors = "";
  child.stderr.on("data", (part) => {
    errors = `${errors}${part}`.slice(-1000);
  });
  const lines = createInterface({ input: child.stdout });
  lines.on("line", (line) => {
    const [mark, index, kind, ...words] = line.split(" ");
    if (mark !== PROBE_MARK) return;
    if (!hasAnswered) onAnswer?.();
    hasAnswered = true;
    deadline.noteAnswer();
    questions[Number(index)]?.settle(readAnswer(kind, stripControlCharacters(words.join(" "))));
  });
  const asked = questions.map(
    ({ script }, index) => `printf '%s' ${quote(script)} | answer ${index} &`,
  );
  const preamble = login ? PROBES : LOCAL_PREAMBLE + PROBES;
  const limitSec = Math.ceil(deadline.limitMs / 1000) + 1;
  child.stdin.end([`LIMIT_SEC=${limitSec}`, preamble, ...asked, "wait\n"].join("\n"));

  const ended = once(child, "close").then(
    ([code]) => errors.trim().split("\n").at(-1) || `exit code ${code}`,
  );
  const answered = Promise.all(questions.map(({ answer }) => answer)).then(() => "");
  try {
    const problem = await Promise.race([deadline.passed, ended, answered]);
    return {
      problem,
      isSilent: !hasAnswered && /no answer within|timed out|No route to host/.test(problem),
    };
  } finally {
    lines.close();
    deadline.cancel();
    // Probes that are still running on the host will be stopped by their own time limit.
    child.kill();
    for (const stream of child.stdio) stream?.destroy();
  }
}

function readAnswer(kind: string | undefined, reason: string): DriftProbeAnswer {
  if (kind === "holds") return { kind };
  return kind === "drifted" || kind === "lost" ? { kind, reason } : { kind: "unknown", reason };
}
