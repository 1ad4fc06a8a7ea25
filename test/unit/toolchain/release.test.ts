import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import { PROJECT } from "../../../toolchain/environment.ts";
import { remainingReleaseSteps } from "../../../toolchain/package/readiness.ts";
import { PASSING_ROWS } from "../../runner/matrix/rows.ts";

/** The fields of a GitHub Actions workflow that these tests read. */
const Workflow = z.object({
  jobs: z.record(
    z.string(),
    z.object({
      strategy: z
        .object({ matrix: z.object({ engine: z.array(z.string()).optional() }) })
        .optional(),
      steps: z.array(z.object({ run: z.string().optional() })),
    }),
  ),
});

describe("a release of the npm package", () => {
  const ready = {
    version: "1.2.3",
    changes: "",
    tags: ["v1.2.3"],
    changelog: "# Changelog\n\n## [1.2.3] - 2026-01-01\n",
  };

  it("is ready with a clean checkout, a version tag and a changelog entry", () => {
    assert.deepEqual(remainingReleaseSteps(ready), []);
  });

  it("lists uncommitted files, a missing changelog entry and a missing tag as steps", () => {
    assert.deepEqual(
      remainingReleaseSteps({
        version: "1.2.4",
        changes: " M a\n?? b\n",
        tags: ["v1.2.3"],
        changelog: ready.changelog,
      }),
      [
        "commit or discard 2 changed files",
        "add a section [1.2.4] to CHANGELOG.md",
        "tag the commit: git tag v1.2.4",
      ],
    );
  });
});

describe("the GitHub Actions workflows", () => {
  const jobsIn = (file: string) =>
    Workflow.parse(parse(readFileSync(join(PROJECT, ".github", "workflows", file), "utf8"))).jobs;
  const jobs = { ...jobsIn("test.yml"), ...jobsIn("sdk-range.yml") };
  const commands = Object.values(jobs).flatMap(({ steps }) =>
    steps.flatMap(({ run }) => run ?? []),
  );

  it("refer only to npm scripts and test files that exist", () => {
    const { scripts } = JSON.parse(readFileSync(join(PROJECT, "package.json"), "utf8"));
    const used = commands.flatMap((command) => [
      ...command.matchAll(/\bnpm (?:run (\S+)|(start|test))/g),
    ]);
    const names = used.map(([, name, known = ""]) => name ?? known);
    assert.ok(names.length > 3, names.join());
    assert.deepEqual(
      names.filter((name) => !Object.hasOwn(scripts, name)),
      [],
    );
    const files = commands.flatMap((command) => command.match(/\btest\/\S+\.test\.ts/g) ?? []);
    assert.ok(files.length > 0);
    assert.deepEqual(
      files.filter((file) => !existsSync(join(PROJECT, file))),
      [],
    );
  });

  it("test each major Docker version that the labs support", () => {
    const generations = new Set(PASSING_ROWS.map(({ id }) => id.replace(/-.*/, "")));
    const engines = jobs.engine?.strategy?.matrix.engine ?? [];
    assert.deepEqual(new Set(engines.map((engine) => engine.replace(/\..*/, ""))), generations);
  });
});
