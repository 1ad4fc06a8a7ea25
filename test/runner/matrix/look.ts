import { writeFileSync } from "node:fs";
import * as z from "zod";
import { errorTail, run } from "../../../components/internal/util/run.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import type { LabName } from "../../../stacks/labs/index.ts";
import { PRESETS } from "../../../stacks/settings/presets.ts";
import { setUp } from "../../../toolchain/machine.ts";
import { main } from "../../../toolchain/main.ts";
import { reportedFaults } from "../../support/environment/accusations.ts";
import { type Environment, makeEnvironment } from "../../support/environment/environment.ts";
import { conclusivePreview } from "../../support/stacks/previews.ts";

/** A Docker engine's version and image store, as `docker info` reports them. */
export const MatrixEngineInfo = z.object({ version: z.string(), store: z.string() });

/** The result of running all labs together on one engine. */
export const AllLabsResult = z.object({
  self: MatrixEngineInfo,
  passed: z.number(),
  /** One line for each problem on the engine. Empty if all labs passed. */
  wrong: z.array(z.string()),
});

/**
 * The result of running each lab separately on an engine whose daemon.json makes some labs fail.
 */
export const PerLabResult = z.object({
  self: MatrixEngineInfo,
  /** The labs that `lab doctor` predicted would fail. */
  said: z.array(z.string()),
  /** The labs that really failed. */
  seen: z.array(z.string()),
  /** One line for each error or failed check in the labs that failed. */
  wrong: z.array(z.string()),
});

async function engineInfo(): Promise<z.infer<typeof MatrixEngineInfo>> {
  const { ServerVersion, Driver, DriverStatus } = JSON.parse(
    await run("docker", ["info", "--format", "{{json .}}"]),
  );
  const isContainerd = String(DriverStatus).includes("io.containerd.snapshotter");
  return { version: ServerVersion, store: isContainerd ? `containerd (${Driver})` : Driver };
}

/**
 * Tests all labs in one environment with the `practice` preset. Runs `lab doctor`, an update, the
 * checks, a second preview, `lab explain` and a destroy.
 */
async function testAllLabsTogether(): Promise<z.infer<typeof AllLabsResult>> {
  const environment = await makeEnvironment(PRESETS.practice);
  const wrong: string[] = [];
  let passed = 0;
  try {
    const findings = await runDoctor(environment.name, environment.env);
    wrong.push(
      ...findings.filter(({ level }) => level === "problem").map(({ what }) => `doctor: ${what}`),
    );
    await environment.stack.up();
    const results = await environment.verify();
    passed = results.filter((each) => each.passed).length;
    wrong.push(
      ...results
        .filter((each) => !each.passed)
        .map(({ check, actual }) => `${check.id}: ${actual}`),
    );
    const { changeSummary } = await conclusivePreview(() =>
      environment.stack.preview({ refresh: true }),
    );
    const changes = Object.keys(changeSummary).filter((each) => each !== "same");
    if (changes.length > 0) wrong.push(`a second preview: ${changes.join()}`);
    wrong.push(
      ...(await reportedFaults(environment.name, await environment.outputs())).map(
        ({ what }) => `explain: ${what}`,
      ),
    );
  } catch (error) {
    wrong.push(...errorsOf(error as Error));
  }
  await environment.remove().catch((error) => wrong.push(`destroy: ${errorTail(error, 2)}`));
  return { self: await engineInfo(), passed, wrong };
}

/**
 * Returns the "error:" lines of a failed Pulumi run, or the last lines of its output if there are
 * none.
 */
function errorsOf(error: Error): string[] {
  const lines = error.message.split("\n").filter((line) => /\berror: /.test(line));
  return lines.length > 0 ? [...new Set(lines.map((line) => line.trim()))] : [errorTail(error, 4)];
}

const SINGLE_HOST: readonly LabName[] = ["bridge", "links", "ports", "isolation", "counter"];

async function testEachLabSeparately(): Promise<z.infer<typeof PerLabResult>> {
  const said: string[] = [];
  const seen: string[] = [];
  const wrong: string[] = [];
  for (const lab of [...SINGLE_HOST, "overlay"] as const) {
    const environment = await makeEnvironment({ labs: [lab] });
    const findings = await runDoctor(environment.name, environment.env);
    if (findings.some(({ level }) => level === "problem")) said.push(lab);
    const found = await problemsOf(environment);
    if (found.length > 0) seen.push(lab);
    wrong.push(...found.map((each) => `${lab}: ${each}`));
    await environment.remove();
  }
  return { self: await engineInfo(), said, seen, wrong };
}

async function problemsOf({ stack, verify }: Environment): Promise<string[]> {
  try {
    await stack.up();
  } catch (error) {
    // Some daemon.json settings make the engine refuse to create a container.
    return errorsOf(error as Error);
  }
  return (await verify())
    .filter(({ passed }) => !passed)
    .map(({ check, actual }) => `${check.id}: ${actual}`);
}

/**
 * Usage: `look.ts whole|each FILE`. Tests the labs on the current engine, together (`whole`) or
 * separately (`each`), and writes the result to FILE as JSON.
 */
if (import.meta.main) {
  await main(async () => {
    const [mode, file = ""] = process.argv.slice(2);
    await setUp();
    const result = mode === "each" ? await testEachLabSeparately() : await testAllLabsTogether();
    writeFileSync(file, JSON.stringify(result));
    return 0;
  });
}
