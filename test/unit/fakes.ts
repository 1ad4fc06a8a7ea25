import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { scratchFolder } from "../support/workshop.ts";

/** Creates a scratch folder for shell scripts that stand in for real programs. */
export function fakePrograms() {
  const folder = scratchFolder();
  const PATH = [folder, process.env.PATH].join(delimiter);
  return {
    folder,
    PATH,
    program: (name: string, script: string): void =>
      writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 }),
    /** Runs a shell script with the fake programs first on PATH. */
    sh(input: string, { verb = "", env = {} as NodeJS.ProcessEnv } = {}) {
      const args = verb ? ["-s", "--", ...verb.split(" ")] : ["-s"];
      const { status, stdout, stderr } = spawnSync("sh", args, {
        input,
        encoding: "utf8",
        env: { PATH, ...env },
      });
      return { status, stdout, stderr };
    },
  };
}

/**
 * Creates a folder of fake programs, and puts the folder first on this process's PATH during each
 * test of the calling suite.
 */
export function fakeProgramsOnPath(): ReturnType<typeof fakePrograms> {
  const fakes = fakePrograms();
  const { PATH } = process.env;
  beforeEach(() => {
    process.env.PATH = fakes.PATH;
  });
  afterEach(() => {
    process.env.PATH = PATH;
  });
  return fakes;
}
