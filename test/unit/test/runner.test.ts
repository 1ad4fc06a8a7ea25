import assert from "node:assert/strict";
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { readArguments } from "../../runner/arguments.ts";
import { sourceFingerprint } from "../../runner/conditions.ts";
import type { Result } from "../../runner/count.ts";
import { checkedInDurations } from "../../runner/durations.ts";
import { type Run, runSuite } from "../../runner/mocha.ts";
import { phasesOf } from "../../runner/phases.ts";
import { type Mode, resultsIn } from "../../runner/results.ts";
import { inShard } from "../../runner/shards.ts";
import { expandStages, splitUnitTests, suitesOf } from "../../runner/suites.ts";
import { summary } from "../../runner/summary.ts";
import { TIERS } from "../../runner/tiers.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("the test runner's scheduling", () => {
  it("runs all files of one environment in one process, across tiers", () => {
    const suites = suitesOf(
      expandStages(["test/{gate,full}/overlay/*.test.ts", "./test/gate/labs.test.ts"]),
      () => 1,
    );
    assert.deepEqual(suites.map(({ name }) => name).sort(), ["overlay", "test/gate/labs.test.ts"]);
    const { files } = suites.find(({ name }) => name === "overlay") ?? assert.fail();
    assert.ok(files.some((file) => file.startsWith("test/full/")));
  });

  it("runs the file that destroys its environment last", () => {
    const [suite] = suitesOf(expandStages(["test/*/all-labs/*.test.ts"]), () => 1);
    assert.equal(suite?.files.at(-1), "test/full/all-labs/teardown.test.ts");
  });

  it("puts every file into exactly one shard, in whatever order a machine lists the files", () => {
    const all = expandStages(TIERS.release);
    for (const durations of [checkedInDurations(), () => undefined]) {
      for (const count of [1, 2, 3, 7]) {
        const shards = Array.from({ length: count }, (_, index) =>
          inShard(index % 2 ? all : all.toReversed(), { number: index + 1, count }, durations),
        );
        assert.deepEqual(shards.flat().sort(), all.toSorted());
      }
    }
  });

  it("balances the shards by duration, and keeps the files of an environment together", () => {
    const files = ["swarm/3.test.ts", "swarm/4.test.ts", "a/5.test.ts", "a/2.test.ts"];
    const seconds = (file: string) => Number(/\d/.exec(file));
    assert.deepEqual(
      [1, 2].map((number) => inShard(files, { number, count: 2 }, seconds)),
      [files.slice(0, 2), files.slice(2)],
    );
  });

  it("reads --shard, and refuses a part that does not exist", () => {
    assert.deepEqual(readArguments(["--all", "--shard", "2/3"]).shard, { number: 2, count: 3 });
    for (const shard of ["", "1", "0/2", "3/2", "1/0", "1.5/2", "1/2/3", "1/1000000000"])
      assert.throws(() => readArguments(["--shard", shard]), /--shard:/, shard);
  });

  it("starts suites with no recorded duration first, then the others from longest to shortest", () => {
    const seconds = new Map(Object.entries({ a: 1, b: 5, "swarm/c": 3, "swarm/d": 3 }));
    const suites = suitesOf([...seconds.keys(), "new"], (file) => seconds.get(file));
    assert.deepEqual(
      suites.map(({ name }) => name),
      ["new", "swarm", "b", "a"],
    );
  });

  it("splits the unit tests evenly by duration, and starts no process without a file", () => {
    const divided = (...seconds: string[]) =>
      splitUnitTests(seconds, 2, Number).map(({ files }) => files);
    assert.deepEqual(divided("1", "2", "3", "6"), [["6"], ["1", "2", "3"]]);
    assert.deepEqual(divided("0"), [["0"]]);
  });

  it("keeps compilers and large swarms in separate phases, and runs VM tests alone", () => {
    const ordered = [
      "types",
      "test/unit/test/runner.test.ts",
      "providers",
      "test/release/engine/python.test.ts",
      "test/release/faults/swarm.test.ts",
      "test/release/fresh/fresh.test.ts",
      "test/release/vms/swarm.test.ts",
    ];
    const phases = phasesOf(ordered.toReversed());
    assert.deepEqual(
      phases.map(({ names }) => names.join()),
      ordered,
    );
    assert.equal(phases.at(-1)?.runs, "alone");
  });

  it("selects the tier from the flags, and refuses two tiers or two selection modes", () => {
    assert.deepEqual(readArguments(["--all", "--resume"]).stages, TIERS.all);
    assert.deepEqual(readArguments(["--failed"]).stages, TIERS.release);
    assert.throws(() => readArguments(["--gate", "--release"]), naming("--gate and --release"));
    assert.throws(() => readArguments(["--resume", "--grep", "a"]), naming("--resume and --grep"));
  });
});

describe("the results of earlier runs", () => {
  let folder: string;
  const opened = (mode: Mode, source = "one", toolchain = "official") =>
    resultsIn(folder, { source, toolchain }, mode);
  const due = (...args: Parameters<typeof opened>) =>
    ["green", "red", "new"].filter(opened(...args).isDue);
  const passing = (name: string) => ({ name, seconds: 7, passed: 1, failures: [] });

  beforeEach(() => {
    folder = scratchFolder();
    opened("whole").record(passing("green"));
    opened("whole").record({ ...passing("red"), failures: [{ title: "a test", reason: "why" }] });
  });

  it("are reused by --resume, failures included, but only for the same source and toolchain", () => {
    assert.deepEqual(due("resume"), ["new"]);
    assert.equal(opened("resume").kept("red")?.failures.length, 1);
    for (const all of [due("whole"), due("resume", "two"), due("resume", "one", "built")])
      assert.equal(all.length, 3);
  });

  it("make --failed run only the failed files, even after the source has changed", () => {
    for (const source of ["one", "two"]) assert.deepEqual(due("failed", source), ["red"]);
    assert.equal(opened("failed", "two").kept("green"), undefined);
  });

  it("flag a file that passed on a rerun in every later summary for the same source", () => {
    const rerun = opened("failed").record(passing("red"));
    for (const result of [
      rerun,
      opened("resume").kept("red"),
      opened("whole").record(passing("red")),
    ]) {
      assert.match(
        summary([result ?? assert.fail()], 1, 0),
        /^rerun: red .*\n.*\n1 passed, 0 failed$/m,
      );
    }
    assert.equal(opened("whole", "two").record(passing("red")).failedAt, undefined);
  });

  it("are not changed by a run with --grep", () => {
    for (const name of ["red", "new"]) opened("grep").record(passing(name));
    assert.deepEqual([due("failed"), due("resume")], [["red"], ["new"]]);
  });

  it("provide a duration only for files that passed", () => {
    assert.deepEqual(["green", "red"].map(opened("whole", "two").seconds), [7, undefined]);
  });

  it("cause an error that names a damaged result file, instead of counting as missing", () => {
    const [file = ""] = globSync(`${folder}/*/red*`);
    writeFileSync(file, "{");
    assert.throws(() => due("failed"), naming(file));
  });

  it("get a new source id after a commit, edit or new file, but not a touch or a stack file", async () => {
    const commit =
      "git add .; git -c user.name=test -c user.email=test@example.com commit --no-gpg-sign -m a";
    const changes = [
      `git init; echo 1 >a; ${commit}`,
      "echo 2 >a",
      "echo 1 >b",
      "echo 2 >b",
      commit,
    ];
    const sources = new Set();
    for (const change of [...changes, "touch a Pulumi.mine.yaml"]) {
      await run("sh", ["-euc", change], { cwd: folder });
      sources.add(await sourceFingerprint(folder));
    }
    assert.equal(sources.size, changes.length);
  });
});

describe("running a suite in a child process", () => {
  /**
   * Writes one test file for each `describe` body, and starts the files as one suite. A body can
   * call `note` to append a line to the journal file.
   */
  function begin(bodies: readonly string[], options: Partial<Run> = {}) {
    const folder = join(scratchFolder(), "test", "unit");
    mkdirSync(folder, { recursive: true });
    const journal = join(folder, "journal");
    const files = bodies.map((body, index) => {
      const file = relative("", join(folder, `${index}.test.mjs`));
      writeFileSync(
        file,
        `import { execFile } from "node:child_process";
        import { appendFileSync } from "node:fs";
        import { shared } from ${JSON.stringify(import.meta.resolve("../../support/shared.ts"))};
        const note = (line) => appendFileSync(${JSON.stringify(journal)}, line + "\\n");
        describe("a suite", () => { ${body} });`,
      );
      return file;
    });
    const results: Result[] = [];
    const own = {
      filter: [],
      signal: new AbortController().signal,
      onResult: (each: Result) => results.push(each),
    };
    const ended = runSuite(
      { name: "suite", files },
      { ...own, ...options },
      { log: join(folder, "log") },
    );
    const counts = ended.then(() =>
      results.map(({ passed, failures }) => [passed, failures.length]),
    );
    return { journal, results, counts };
  }
  const PASSES = 'it("passes", () => {});';
  const FAILS = 'it("fails", () => { throw new Error("no"); });';
  const WAITS = `it("waits", (done) => {
    execFile("sleep", ["600"], (error) => (note(error.signal), done(error))).on("spawn", () => note("began"));
  });`;

  it("on abort, interrupts the running command, skips later tests, runs hooks, and keeps finished results", async () => {
    const controller = new AbortController();
    const slow = `${WAITS} it("is next", () => note("next")); after(() => note("removed"));`;
    const { journal, results, counts } = begin([PASSES, slow, PASSES], {
      signal: controller.signal,
    });
    await eventually(() => assert.ok(existsSync(journal) && results.length === 1));
    controller.abort();
    assert.deepEqual(await counts, [[1, 0]]);
    assert.equal(readFileSync(journal, "utf8"), "began\nSIGINT\nremoved\n");
  });

  it("reports a failed command's stdout and stderr, each once", async () => {
    const failsWith = (message: string) =>
      `it("fails", () => { throw Object.assign(new Error("${message}"), { stdout: "out", stderr: "cause" }); });`;
    const { results, counts } = begin([failsWith("failed") + failsWith("failed: cause")]);
    await counts;
    assert.deepEqual(
      results.flatMap(({ failures }) => failures.map(({ reason }) => reason)),
      ["failed\nout\ncause", "failed: cause\nout"],
    );
  });

  it("still reports a failure that happened before an abort", async () => {
    const controller = new AbortController();
    const { journal, counts } = begin([FAILS + WAITS], { signal: controller.signal });
    await eventually(() => assert.ok(existsSync(journal)));
    controller.abort();
    assert.deepEqual(await counts, [[0, 1]]);
  });

  for (const [what, body] of Object.entries({
    "leaks a handle": 'it("leaks", () => void setInterval(() => {}, 1000));',
    "throws after its tests":
      'it("is late", () => void setTimeout(() => { throw new Error("late"); }, 100));',
    "exits in a test": 'it("exits", () => process.exit(0));',
    "is killed": 'it("dies", () => process.kill(process.pid, "SIGKILL"));',
    "has no test": "",
  })) {
    it(`fails a file that ${what}, but not the preceding file`, async () => {
      const counts = await begin([PASSES, body], { exitMs: 1_000 }).counts;
      assert.deepEqual(
        counts.map(([, failed]) => failed),
        [0, 1],
      );
    });
  }

  it("fails a file that cannot be loaded, even with --grep", async () => {
    assert.deepEqual(await begin(["("], { filter: ["--grep", "a"] }).counts, [[0, 1]]);
  });

  it("recreates a shared fixture after a failed test or hook, and reports a failed cleanup", async () => {
    const { journal, counts } = begin([
      `let made = 0;
      const thing = shared(async () => ++made, async (each) => { note("removed " + each); if (each === 1) throw new Error("stuck"); });
      const uses = () => it("uses", async () => note(await thing()));
      uses(); uses(); ${FAILS} uses();
      describe("hook", () => { before(() => { throw new Error("no"); }); ${PASSES} });
      describe("later", () => { uses(); });`,
    ]);
    assert.deepEqual(await counts, [[4, 3]]);
    assert.equal(readFileSync(journal, "utf8"), "1\n1\nremoved 1\n2\nremoved 2\n3\nremoved 3\n");
  });
});
