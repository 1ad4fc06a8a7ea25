import { Command, InvalidArgumentError, Option } from "commander";
import { LabError } from "../../hosts/errors.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { TIMEOUT_SEC } from "../../verify/checks/probe.ts";
import { selectChecks } from "../../verify/checks/select.ts";
import type { CheckResult } from "../../verify/checks/verify.ts";
import { possibleBypasses } from "../../verify/findings/bypasses.ts";
import { indentedJson } from "../terminal/json.ts";
import { resultJunit } from "../terminal/junit.ts";
import { verifyWithProgress } from "../terminal/progress.ts";
import { conclusion, resultJson, resultTable } from "../terminal/results.ts";
import { resultTap } from "../terminal/tap.ts";
import { printWarnings } from "../terminal/warnings.ts";
import { isAsExpected, matrixTable, reachMatrix } from "./matrix.ts";
import { watch } from "./watch.ts";

const PAUSE_SEC = 5;
/**
 * The smallest allowed `--timeout`. A check that expects a connection to be blocked waits several
 * seconds for a reply, so a shorter timeout would always fail that check.
 */
const LEAST_TIMEOUT_SEC = 5;
const MOST_SEC = 3_600;

interface Options {
  readonly format: "table" | "tap" | "junit" | "json";
  readonly json?: true;
  readonly only: readonly string[];
  readonly watch?: true | number;
  readonly matrix?: true;
  readonly timeout: number;
}

const formats: Readonly<
  Record<Options["format"], (environment: string, results: readonly CheckResult[]) => string>
> = {
  table: (environment, results) => `${resultTable(results)}\n\n${conclusion(environment, results)}`,
  tap: (_, results) => resultTap(results),
  junit: resultJunit,
  json: (_, results) => resultJson(results),
};

export const verifyCommand = (): Command =>
  new Command("verify")
    .summary("check that a running environment does what its labs promise")
    .description(
      "Checks from outside that a running environment does what its labs promise. " +
        "Exit codes: 0 every check passed, 1 a check failed, 2 the checks could not be run.",
    )
    .argument("<environment>", "stack of this project")
    .addOption(
      new Option("--format <format>", "format of the results")
        .choices(Object.keys(formats))
        .default("table"),
    )
    .option("--json", "short for --format json")
    .option(
      "--only <pattern...>",
      "run these checks only: ids, globs of ids, rows such as 8 or 8.3, labs",
      [],
    )
    .option(
      "--watch [seconds]",
      `repeat until Ctrl-C, with this pause between rounds (default: ${PAUSE_SEC})`,
      seconds(1),
    )
    .option(
      "--matrix",
      "show which object reaches which, expected and actual; --only takes labs here",
    )
    .option("--timeout <seconds>", "time limit of a check", seconds(LEAST_TIMEOUT_SEC), TIMEOUT_SEC)
    .action(async (environment: string, { json, ...given }: Options) => {
      const options = json ? { ...given, format: "json" as const } : given;
      await requireEngine(environment);
      if (options.matrix) return verifyMatrix(environment, options);
      if (options.watch !== undefined) return verifyRepeatedly(environment, options);
      await verifyOnce(environment, options);
    });

async function verifyOnce(environment: string, { format, only, timeout }: Options): Promise<void> {
  const outputs = await readOutputs(environment);
  const checks = selectChecks(outputs.checks, only);
  const results = await verifyWithProgress({ checks, hosts: outputs.hosts }, timeout);
  printWarnings(await possibleBypasses(environment, outputs, results));
  console.log(formats[format](environment, results));
  process.exitCode = codeOf(results.every(({ passed }) => passed));
}

async function verifyMatrix(
  environment: string,
  { format, only, watch: again }: Options,
): Promise<void> {
  if (again !== undefined || format === "tap" || format === "junit") {
    throw new LabError(
      "--matrix is shown once, as a table or as JSON: leave out --watch and --format tap or junit",
    );
  }
  const pairs = await reachMatrix(await readOutputs(environment), only);
  console.log(format === "json" ? indentedJson(pairs) : matrixTable(pairs));
  process.exitCode = codeOf(pairs.every(isAsExpected));
}

async function verifyRepeatedly(
  environment: string,
  { format, only, watch: again, timeout }: Options,
): Promise<void> {
  if (format !== "table")
    throw new LabError("--watch prints what changes: leave out --format and --json");
  const { checks, hosts } = await readOutputs(environment);
  const ended = new AbortController();
  process.once("SIGINT", () => ended.abort()).once("SIGTERM", () => ended.abort());
  const last = await watch(
    environment,
    { checks: selectChecks(checks, only), hosts },
    {
      pauseSec: again === true || again === undefined ? PAUSE_SEC : again,
      signal: ended.signal,
      out: process.stdout,
      timeoutSec: timeout,
    },
  );
  // Exit immediately. Otherwise Node would wait for the checks that were still running at Ctrl-C.
  process.exit(last === undefined ? 2 : codeOf(last.every(({ passed }) => passed)));
}

const codeOf = (isFine: boolean): number => (isFine ? 0 : 1);

function seconds(least: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (Number.isFinite(value) && value >= least && value <= MOST_SEC) return value;
    throw new InvalidArgumentError(`expected seconds from ${least} to ${MOST_SEC}, got ${text}`);
  };
}
