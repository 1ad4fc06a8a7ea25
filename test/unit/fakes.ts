import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { scratchFolder } from "../support/workshop.ts";

/** A folder of shell scripts that stand in for programs. */
export function fakePrograms() {
  const folder = scratchFolder();
  const PATH = [folder, process.env.PATH].join(delimiter);
  return {
    folder,
    PATH,
    program: (name: string, script: string): void =>
      writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 }),
    /** Runs a script that finds them first. */
    sh(input: string, { verb = "", env = {} as NodeJS.ProcessEnv } = {}) {
      const args = verb ? ["-s", "--", verb] : ["-s"];
      const { status, stdout, stderr } = spawnSync("sh", args, {
        input,
        encoding: "utf8",
        env: { PATH, ...env },
      });
      return { status, stdout, stderr };
    },
  };
}

/** Such a folder, which this process finds first in each test of the suite that calls this. */
export function fakeProgramsHere(): ReturnType<typeof fakePrograms> {
  const [fakes, { PATH }] = [fakePrograms(), process.env];
  beforeEach(() => {
    process.env.PATH = fakes.PATH;
  });
  afterEach(() => {
    process.env.PATH = PATH;
  });
  return fakes;
}
