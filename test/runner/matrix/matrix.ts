import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { errorTail, run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { INTERRUPTED, interruption } from "../../../toolchain/interruption.ts";
import { setUp } from "../../../toolchain/machine.ts";
import { main } from "../../../toolchain/main.ts";
import { SetupError } from "../../../toolchain/step.ts";
import { canMakeWorld, makeWorld } from "../../support/world.ts";
import { ENGINES } from "./engines.ts";
import { AllLabsResult, PerLabResult } from "./look.ts";
import { hasExpectedOutcome, saveMatrixResult, writeDocs } from "./results.ts";
import { MISCONFIGURED_ROWS, PASSING_ROWS, type Row } from "./rows.ts";

const USAGE = "usage: npm run matrix [-- ROW... | --list | --docs]";
const ROWS = [...PASSING_ROWS, ...MISCONFIGURED_ROWS];
const LOOK = join(PROJECT, "test", "runner", "matrix", "look.ts");
const LIMIT_MS = 15 * 60_000;

/**
 * Runs the labs on several Docker versions, each in isolated namespaces, and writes the results to
 * docs/reference/engines.md.
 */
await main(async () => {
  const { rows, list, docs } = readArguments();
  if (list) {
    for (const { id, engine, settings } of ROWS)
      console.log(id, ENGINES[engine].from, JSON.stringify(settings));
    return 0;
  }
  if (docs) {
    writeDocs();
    return 0;
  }
  await setUp(["mmdebstrap"]);
  if (!canMakeWorld())
    throw new SetupError("the matrix needs root, and the default engine of this machine");
  // Exit on Ctrl-C without cleaning up. Everything that a matrix row creates is in isolated
  // namespaces, which are removed when this process exits.
  interruption().addEventListener("abort", () => process.exit(INTERRUPTED));
  let passed = 0;
  for (const row of rows) {
    if (await runRow(row)) passed += 1;
  }
  writeDocs();
  console.log(`\n${passed} passed, ${rows.length - passed} failed`);
  return passed === rows.length ? 0 : 1;
});

interface Arguments {
  readonly rows: readonly Row[];
  /** True if the command should only list the matrix rows. */
  readonly list: boolean;
  /** True if the command should only rewrite docs/reference/engines.md from the stored results. */
  readonly docs: boolean;
}

function readArguments(): Arguments {
  const { values, positionals } = parseArgs({
    options: {
      list: { type: "boolean", default: false },
      docs: { type: "boolean", default: false },
    },
    allowPositionals: true,
  });
  const unknown = positionals.filter((id) => !ROWS.some((row) => row.id === id));
  if (unknown.length > 0) {
    throw new SetupError(
      `no such row: ${unknown.join(", ")}; the rows are ${ROWS.map(({ id }) => id).join(", ")}\n${USAGE}`,
    );
  }
  return {
    ...values,
    rows: positionals.length === 0 ? ROWS : ROWS.filter(({ id }) => positionals.includes(id)),
  };
}

/**
 * Runs one matrix row, then stores and prints its result. Returns true if the result is as
 * expected.
 */
async function runRow(row: Row): Promise<boolean> {
  process.stdout.write(`${row.id.padEnd(16)}`);
  const began = performance.now();
  try {
    const result = { ...row, at: new Date().toISOString(), ...(await verifyRow(row)) };
    saveMatrixResult(result);
    const seconds = ((performance.now() - began) / 1000).toFixed(0);
    console.log(
      `${hasExpectedOutcome(result) ? "passed" : "FAILED"} in ${seconds} s, engine ${result.look.self.version}`,
    );
    if (!hasExpectedOutcome(result)) {
      if ("said" in result.look)
        console.log(
          `  the doctor says ${result.look.said.join()}, and these fail: ${result.look.seen.join()}`,
        );
      for (const line of result.look.wrong) console.log(`  ${line}`);
    }
    return hasExpectedOutcome(result);
  } catch (error) {
    console.log(`FAILED: ${errorTail(error as Error, 12)}`);
    return false;
  }
}

async function verifyRow({ engine, settings, id }: Row) {
  const env: NodeJS.ProcessEnv = await ENGINES[engine].prepare((line) => console.log(line));
  const folder = join(PROJECT, ".dockernet", "matrix");
  mkdirSync(folder, { recursive: true });
  const daemon = join(folder, `${id}.json`);
  const seen = join(folder, `${id}.seen.json`);
  const cgroups = { "default-cgroupns-mode": "private" };
  writeFileSync(daemon, JSON.stringify({ ...cgroups, ...settings }));
  const world = await makeWorld({ ...env, ENGINE_SETTINGS: daemon });
  try {
    const isFit = PASSING_ROWS.some((row) => row.id === id);
    const [program = "", ...rest] = [
      ...world.inside,
      process.execPath,
      LOOK,
      isFit ? "whole" : "each",
      seen,
    ];
    await run(program, rest, {
      timeoutMs: LIMIT_MS,
      ...(env.PATH !== undefined && { env: { PATH: env.PATH } }),
    });
    const printed = JSON.parse(readFileSync(seen, "utf8"));
    return { look: isFit ? AllLabsResult.parse(printed) : PerLabResult.parse(printed) };
  } finally {
    world.remove();
  }
}
