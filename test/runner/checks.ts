import { globSync } from "node:fs";
import pMap from "p-map";
import { errorTail } from "../../components/internal/util/run.ts";
import { go, goProgramNamed } from "../../toolchain/offline/build.ts";
import { stream, which } from "../../toolchain/run.ts";
import { type Count, countCommand, sum, timed } from "./count.ts";
import { lintScripts, projectScripts } from "./linters.ts";
import { type Run, runSuite } from "./mocha.ts";

/**
 * The test stages that run tools such as linters, the compiler or `go test`, rather than a set of
 * mocha files.
 */
export const TOOL_STAGES: Readonly<Record<string, (run: Run) => Promise<Count>>> = {
  lint: async ({ isStrict = false }) =>
    sum([
      await commands([["biome", "ci", "--error-on-warnings", "."]]),
      await lintScripts(projectScripts(), isStrict),
    ]),
  types: () => commands([["tsc", "--noEmit"]]),
  providers: testProviders,
};

/** Runs the named tool stages (lint, types, providers) in parallel. */
export async function runToolStages(names: readonly string[], run: Run): Promise<void> {
  const stages = Object.entries(TOOL_STAGES).filter(([name]) => names.includes(name));
  await pMap(stages, async ([name, check]) => {
    const result = await timed(name, check(run));
    if (!run.signal.aborted) run.onResult?.(result);
  });
}

/**
 * Tests the stand-in providers that are built from source. Skips the tests if Go is not installed.
 */
async function testProviders(run: Run): Promise<Count> {
  if (!which("go")) {
    console.log("  skipped: no Go, so no provider was built from source");
    return { passed: 0, failures: [] };
  }
  const tested = async (name: string): Promise<Count> => {
    const program = goProgramNamed(name);
    // Use `go test -vet=all` instead of a separate `go vet`, so that the dependencies are analyzed
    // only once.
    return go(program, "test", "-vet=all", `${program.package}/...`).then(
      () => ({ passed: 1, failures: [] }),
      (error) => ({
        passed: 0,
        failures: [{ title: `go test of ${name}`, reason: errorTail(error) }],
      }),
    );
  };
  return sum([
    await commands(
      ["toolchain/offline", "test/support/etcd/linearizable"].map((folder) => [
        "sh",
        "toolchain/offline/gofmt.sh",
        folder,
      ]),
    ),
    ...(await pMap(["docker", "command", "linearizable"], tested, { concurrency: 1 })),
    await runSuite(
      {
        name: "toolchain/offline/test",
        files: globSync("toolchain/offline/test/*.test.ts").sort(),
      },
      { ...run, onResult: undefined },
    ),
  ]);
}

async function commands(lines: readonly (readonly string[])[]): Promise<Count> {
  const counts: Count[] = [];
  for (const [program = "", ...args] of lines) {
    const code = await stream(program, args);
    const title = [program, ...args].join(" ").slice(0, 80);
    counts.push(countCommand(title, code));
  }
  return sum(counts);
}
