import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import pMap from "p-map";
import { go, goProgramNamed } from "../offline/build.ts";
import { PROJECT } from "../toolchain/environment.ts";
import { setUp } from "../toolchain/machine.ts";
import { main } from "../toolchain/main.ts";
import { errorTail, stream, which } from "../toolchain/run.ts";
import { bring, SetupError } from "../toolchain/step.ts";
import { type Tool, tools, VM_TOOLS } from "../toolchain/tools.ts";
import { type Count, type Result, show, sum, summary, timed } from "./count.ts";
import { type Job, Lanes } from "./lanes.ts";
import { RELEASES } from "./released/releases.ts";
import { FULL_ONLY, GATE, QUICK, USUAL } from "./tiers.ts";
import { canMakeWorld } from "./world.ts";

const USAGE = "usage: npm test -- [STAGE | FILE]... [--grep PATTERN] [--gate | --all] [--lanes N | --serial]";

/** The stages of the test suite in order: a check, or a folder of tests. Each is also a command: `npm test -- unit`. */
const STAGES: Readonly<Record<string, ((scratch: string) => Promise<Count>) | { readonly folder: string }>> = {
  lint: () =>
    commands([
      ["biome", "ci", "--error-on-warnings", "."],
      ["shellcheck", ...scripts()],
      ["shfmt", "-i", "2", "-d", ...scripts()],
    ]),
  types: () => commands([["tsc", "--noEmit"]]),
  unit: { folder: "test/unit" },
  providers: testProviders,
  integration: { folder: "test/integration" },
  e2e: { folder: "test/e2e" },
  released: { folder: "test/released" },
  fresh: { folder: "test/fresh" },
  faults: { folder: "test/faults" },
};
/** The stages that need neither an engine nor Pulumi, and so do not wait for the set-up. */
const STATIC = ["lint", "types"];
/** Folders whose files create everything they need on an engine, and can each run on another one. */
const ALONE = ["test/integration/", "test/e2e/", "test/released/", "test/fresh/", "test/faults/"];
/** What some files need, which not every machine or clone has. */
const NEEDS: Readonly<Record<string, () => string | undefined>> = {
  "test/integration/python.test.ts": () =>
    which("go") ? undefined : "no Go, with which the toolchain for Python is built",
  "test/integration/online.test.ts": () => (canMakeWorld() ? undefined : "it starts an engine of its own, as root"),
  "test/released/released.test.ts": () =>
    spawnSync("git", ["merge-base", ...RELEASES.map(({ commit }) => commit)]).status === 0
      ? undefined
      : "this clone lacks the history (git fetch --unshallow)",
};
/** One more than cores, because a lane waits now and then; with more than that, an engine may not get its time for etcd. */
const DEFAULT_LANES = availableParallelism() + 1;

await main(async () => {
  process.chdir(PROJECT);
  const { stages, ...options } = readArguments();
  const scratch = mkdtempSync(join(tmpdir(), "dockernet-test-"));
  try {
    const results = await runStages(stages, { ...options, scratch });
    console.log(summary(results));
    const { passed, failures } = sum(results);
    return failures.length > 0 || passed === 0 ? 1 : 0;
  } finally {
    rmSync(scratch, { recursive: true });
  }
});

interface Run extends Omit<Arguments, "stages"> {
  readonly scratch: string;
}

/** Runs the quick stages one by one, and the others only if those pass. */
async function runStages(stages: readonly string[], run: Run): Promise<Result[]> {
  let isSetUp: Promise<void> | undefined;
  const results: Result[] = [];
  const slow = stages.filter((stage) => !QUICK.includes(stage));
  for (const group of [...QUICK.filter((stage) => stages.includes(stage)).map((stage) => [stage]), slow]) {
    if (group.includes("lint")) await bring([[tools(["shellcheck", "shfmt"])]]);
    if (!group.every((stage) => STATIC.includes(stage))) isSetUp ??= setUp(["curl", "python3", "tcpdump"]);
    await isSetUp;
    results.push(...(await runParts(group.flatMap(partsOf), run)));
    if (sum(results).failures.length > 0) break;
  }
  return results;
}

async function runParts(parts: readonly Part[], { filter, lanes, scratch }: Run): Promise<Result[]> {
  await bringLargeTools(parts);
  const files = parts.map(({ name }) => name).filter((name) => ALONE.some((folder) => name.startsWith(folder)));
  const together = lanes > 1 && files.length > 1 && canMakeWorld();
  const running = together
    ? Lanes.begin(
        files.map((file) => job(file, scratch, filter)),
        lanes,
      )
    : undefined;
  running?.catch(() => undefined); // reported after the other parts
  const results: Result[] = [];
  for (const { name, work } of parts) {
    if (work) results.push(await told(name, () => work(scratch)));
    else if (!running || !files.includes(name)) results.push(await inTurn(job(name, scratch, filter)));
  }
  if (running) results.push(...(await (await running).end()));
  return results;
}

/** The browser and QEMU, which only some tests need. */
async function bringLargeTools(parts: readonly Part[]): Promise<void> {
  const browser = parts.some(({ name }) => name.includes("graph-page"));
  const machines = parts.some(({ name }) => /practice-vm|\/vms[/.]/.test(name));
  const wanted: Tool[] = [...(browser ? (["chromium"] as const) : []), ...(machines ? VM_TOOLS : [])];
  if (wanted.length > 0) await bring([[tools(wanted)]]);
}

interface Arguments {
  /** Stages and test files. */
  readonly stages: readonly string[];
  /** Mocha's options that select tests by their titles. */
  readonly filter: readonly string[];
  /** Number of files that may run in parallel. */
  readonly lanes: number;
}

function readArguments(): Arguments {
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
    const unknown = positionals.filter(
      (each) => !(Object.hasOwn(STAGES, each) || (each.endsWith(".test.ts") && globSync(each).length > 0)),
    );
    if (unknown.length > 0) {
      const known = Object.keys(STAGES).join(", ");
      throw new Error(`unknown stage or test file: ${unknown.join(", ")}; stages: ${known}`);
    }
    const lanes = values.serial ? 1 : Number(values.lanes ?? DEFAULT_LANES);
    if (!(Number.isInteger(lanes) && lanes > 0))
      throw new Error(`--lanes: expected a number of 1 or more, got ${values.lanes}`);
    const { grep, gate, all } = values;
    if (gate && (all || grep !== undefined)) throw new Error("--gate selects its own tests: omit --all and --grep");
    if (gate)
      return { stages: positionals.length > 0 ? positionals : GATE, filter: ["--fgrep", FULL_ONLY, "--invert"], lanes };
    // A pattern selects single tests, which the other stages do not have.
    const searched = Object.keys(STAGES).filter((stage) => grep === undefined || typeof STAGES[stage] !== "function");
    const stages = positionals.length > 0 ? positionals : all || grep !== undefined ? searched : USUAL;
    return { stages, filter: grep === undefined ? [] : ["--grep", grep], lanes };
  } catch (error) {
    throw new SetupError(`${(error as Error).message}\n${USAGE}`);
  }
}

/** A check, all unit tests at once, or a file that can run separately. */
interface Part {
  readonly name: string;
  readonly work?: (scratch: string) => Promise<Count>;
}

/** The parts of a stage, or of a test file. */
function partsOf(stage: string): Part[] {
  const what = STAGES[stage];
  if (typeof what === "function") return [{ name: stage, work: what }];
  const files = stage === "unit" ? [`${what?.folder}/*.test.ts`] : what ? filesOf(what.folder) : [stage];
  return files.map((name) => ({ name }));
}

/** The test files of a folder, each alone; those of a folder in it share an environment, and run together. */
function filesOf(folder: string): string[] {
  const entries = readdirSync(folder, { withFileTypes: true });
  const together = entries.filter(
    (entry) => entry.isDirectory() && existsSync(join(folder, entry.name, "environment.ts")),
  );
  const tests = entries.map(({ name }) => name).filter((file) => file.endsWith(".test.ts"));
  const files = [...tests, ...together.map(({ name }) => `${name}/*.test.ts`)];
  return files.map((file) => `${folder}/${file}`).filter(canRun);
}

function canRun(file: string): boolean {
  const missing = NEEDS[file]?.();
  if (missing !== undefined) console.log(`${file} skipped: ${missing}`);
  return missing === undefined;
}

async function told(name: string, work: () => Promise<Count>): Promise<Result> {
  console.log(`\n${name}`);
  const result = await timed(name, work);
  console.log(`${name}: ${show(result)} in ${result.seconds.toFixed(1)} s`);
  return result;
}

/** Every shell script of the project. */
function scripts(): string[] {
  const foreign = new Set([".git", ".dockernet", "node_modules"]);
  const folders = readdirSync(PROJECT, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return folders
    .filter(({ name }) => !foreign.has(name))
    .flatMap(({ name }) => readdirSync(join(PROJECT, name), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && (entry.name.endsWith(".sh") || entry.parentPath.endsWith(".ci")))
    .map((entry) => join(entry.parentPath, entry.name));
}

/** The source-built providers, tested only on machines that had to build them. */
async function testProviders(scratch: string): Promise<Count> {
  if (!which("go")) {
    console.log("  skipped: no Go, so no provider was built from source");
    return { passed: 0, failures: [] };
  }
  const tested = async (name: string): Promise<Count> => {
    const program = goProgramNamed(name);
    // Vet reads all dependencies, and go test would do so again with its own choice of analyzers.
    return go(program, "test", "-vet=all", `${program.package}/...`).then(
      () => ({ passed: 1, failures: [] }),
      (error) => ({ passed: 0, failures: [{ title: `go test of ${name}`, reason: errorTail(error) }] }),
    );
  };
  return sum([
    await commands(["offline", "test/linearizable"].map((folder) => ["sh", "offline/gofmt.sh", folder])),
    ...(await pMap(["docker", "command", "linearizable"], tested, { concurrency: 1 })),
    await inTurn(job("offline/test/**/*.test.ts", scratch, [])),
  ]);
}

async function commands(lines: readonly (readonly string[])[]): Promise<Count> {
  const counts: Count[] = [];
  for (const [program = "", ...args] of lines) {
    const code = await stream(program, args);
    const title = [program, ...args].join(" ").slice(0, 80);
    console.log(`  ${code === 0 ? "✔" : "✘"} ${title}`);
    counts.push(
      code === 0
        ? { passed: 1, failures: [] }
        : { passed: 0, failures: [{ title, reason: `ended with the exit code ${code}` }] },
    );
  }
  return sum(counts);
}

/** Test files in a separate process, whose reporter writes the counts to a file. */
function job(files: string, scratch: string, filter: readonly string[]): Job {
  const counts = join(scratch, `${createHash("sha256").update(files).digest("hex").slice(0, 12)}.json`);
  return {
    file: files,
    command: ["mocha", "--reporter", "test/reporter.ts", ...filter, ...globSync(files).sort()],
    env: { COUNT_FILE: counts },
    count(code) {
      const unknown = { title: files, reason: `mocha ended with the exit code ${code}; its output tells why` };
      try {
        const count = JSON.parse(readFileSync(counts, "utf8")) as Count;
        // Some failures belong to no test, and only mocha's exit code reports them.
        return count.failures.length === 0 && code !== 0 ? { ...count, failures: [unknown] } : count;
      } catch {
        return { passed: 0, failures: [unknown] };
      }
    },
  };
}

/** Runs a job on this terminal. */
function inTurn({ file, command: [program = "", ...args], env, count }: Job): Promise<Result> {
  return told(file, async () => count(await stream(program, args, env)));
}
