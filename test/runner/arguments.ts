import { globSync } from "node:fs";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { SetupError } from "../../toolchain/step.ts";
import { CHECKS } from "./checks.ts";
import { FILES_OF, FULL, GATE, USUAL } from "./tiers.ts";

const USAGE = "usage: npm test -- [STAGE | FILE]... [--grep PATTERN] [--gate | --all] [--lanes N | --serial]";
const STAGES = [...Object.keys(CHECKS), ...Object.keys(FILES_OF)];
/** One more than cores, because a lane waits now and then; with more than that, an engine may not get its time for etcd. */
const DEFAULT_LANES = availableParallelism() + 1;

export interface Arguments {
  /** Stages, test files, and patterns of them. */
  readonly stages: readonly string[];
  /** Mocha's options that select tests by their titles. */
  readonly filter: readonly string[];
  /** Number of suites that may run in parallel. */
  readonly lanes: number;
}

export function readArguments(): Arguments {
  try {
    const { values, positionals } = parseArgs({
      options: {
        grep: { type: "string" },
        lanes: { type: "string" },
        serial: { type: "boolean", default: false },
        gate: { type: "boolean", default: false },
        all: { type: "boolean", default: false },
      },
      allowPositionals: true,
    });
    const isKnown = (each: string) => STAGES.includes(each) || (each.endsWith(".test.ts") && globSync(each).length > 0);
    const unknown = positionals.filter((each) => !isKnown(each));
    if (unknown.length > 0)
      throw new Error(`unknown stage or test file: ${unknown.join(", ")}; stages: ${STAGES.join(", ")}`);
    const lanes = values.serial ? 1 : Number(values.lanes ?? DEFAULT_LANES);
    if (!(Number.isInteger(lanes) && lanes > 0))
      throw new Error(`--lanes: expected a number of 1 or more, got ${values.lanes}`);
    const { grep, gate, all } = values;
    if (gate && all) throw new Error("--all includes --gate: omit one of them");
    const tier = gate ? GATE : all || grep !== undefined ? FULL : USUAL;
    // A pattern selects single tests, which checks do not have.
    const searched = tier.filter((stage) => grep === undefined || !(stage in CHECKS));
    const stages = positionals.length > 0 ? positionals : searched;
    return { stages, filter: grep === undefined ? [] : ["--grep", grep], lanes };
  } catch (error) {
    throw new SetupError(`${(error as Error).message}\n${USAGE}`);
  }
}
