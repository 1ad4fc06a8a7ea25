import { globSync } from "node:fs";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { SetupError } from "../../toolchain/step.ts";
import { TOOL_STAGES } from "./checks.ts";
import type { Mode } from "./results.ts";
import { parseShard, type Shard } from "./shards.ts";
import { STAGE_FILE_PATTERNS, TIERS } from "./tiers.ts";

const USAGE = `usage: npm test -- [--gate | --all | --release | STAGE... | FILE...] [--resume | --failed | --grep PATTERN]
                   [--shard N/COUNT] [--lanes N | --serial] [--save-durations]`;
const STAGES = [...Object.keys(TOOL_STAGES), ...Object.keys(STAGE_FILE_PATTERNS)];
/**
 * The default number of test files that run in parallel: one more than the CPU cores, because tests
 * often wait. With more lanes, a Docker engine may get too little CPU time and its etcd requests
 * time out.
 */
const DEFAULT_LANES = availableParallelism() + 1;

const OPTIONS = {
  gate: { type: "boolean" },
  all: { type: "boolean" },
  release: { type: "boolean" },
  resume: { type: "boolean" },
  failed: { type: "boolean" },
  grep: { type: "string" },
  shard: { type: "string" },
  lanes: { type: "string" },
  serial: { type: "boolean" },
  "save-durations": { type: "boolean" },
} as const;

export interface Arguments {
  /**
   * The stages, test files and file patterns to run. Undefined if `--resume` should use the
   * previous run's selection.
   */
  readonly stages: readonly string[] | undefined;
  readonly shard: Shard | undefined;
  readonly mode: Mode;
  /** Mocha's options that select tests by their titles. */
  readonly filter: readonly string[];
  /** The number of test suites that may run in parallel. */
  readonly lanes: number;
  /** True if the suites run one at a time on this machine's engine, instead of in lanes. */
  readonly isSerial: boolean;
  /** True for `--gate` and `--release`, which also fail on the findings of an untested linter. */
  readonly isStrict: boolean;
  readonly savesDurations: boolean;
}

export function readArguments(args: readonly string[] = process.argv.slice(2)): Arguments {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      options: OPTIONS,
      allowPositionals: true,
    });
    const oneOf = <Name extends keyof typeof OPTIONS>(...names: Name[]): Name | undefined => {
      const given = names.filter((name) => name in values);
      if (given.length > 1) throw new Error(`choose one of --${given.join(" and --")}`);
      return given[0];
    };
    const isKnown = (each: string) =>
      STAGES.includes(each) || (each.endsWith(".test.ts") && globSync(each).length > 0);
    const unknown = positionals.filter((each) => !isKnown(each));
    if (unknown.length > 0)
      throw new Error(
        `unknown stage or test file: ${unknown.join(", ")}; stages: ${STAGES.join(", ")}`,
      );
    const lanes = values.serial ? 1 : Number(values.lanes ?? DEFAULT_LANES);
    if (!(Number.isInteger(lanes) && lanes > 0))
      throw new Error(`--lanes: expected a number of 1 or more, got ${values.lanes}`);

    const mode = oneOf("resume", "failed", "grep") ?? "whole";
    oneOf("grep", "save-durations");
    const tier = oneOf("gate", "all", "release");
    const named = [...(tier ? TIERS[tier] : []), ...positionals];
    const defaultStages = {
      whole: TIERS.usual,
      grep: TIERS.all,
      failed: TIERS.release,
      resume: undefined,
    }[mode];
    const selected = named.length > 0 ? named : defaultStages;
    // --grep selects tests by title, so skip stages such as lint and types, which have no titles.
    const stages = selected?.filter((stage) => mode !== "grep" || !(stage in TOOL_STAGES));
    const filter = values.grep === undefined ? [] : ["--grep", values.grep];
    // Saving the durations of one shard would change which files the next shard gets.
    oneOf("shard", "save-durations");
    const shard = values.shard === undefined ? undefined : parseShard(values.shard);
    return {
      stages,
      shard,
      mode,
      filter,
      lanes,
      isSerial: values.serial ?? false,
      isStrict: tier === "gate" || tier === "release",
      savesDurations: values["save-durations"] ?? false,
    };
  } catch (error) {
    throw new SetupError(`${(error as Error).message}\n${USAGE}`);
  }
}
