import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { quote } from "../../../components/internal/util/quote.ts";
import { errorTail, run } from "../../../components/internal/util/run.ts";
import { cacheFolder } from "../../../toolchain/cache.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { build, type GoProgram } from "../../../toolchain/offline/build.ts";
import { SetupError } from "../../../toolchain/step.ts";

/**
 * A Docker version that the matrix tests. `prepare` installs it, and returns the environment
 * variables that make world.sh run it. This machine's engine needs no variables.
 */
export interface Engine {
  /** Where the engine comes from, as `npm run matrix -- --list` prints it. */
  readonly from: string;
  readonly prepare: (log: (line: string) => void) => Promise<NodeJS.ProcessEnv>;
}

/**
 * Returns the environment variables that make world.sh use the dockerd and nft of a Debian release.
 * That release's nft is needed because this machine's nft may be too old to list a newer engine's
 * rules.
 */
async function systemOf(suite: string, log: (line: string) => void): Promise<NodeJS.ProcessEnv> {
  const system = await debian(suite, log);
  const commands = cacheFolder("engines", `${suite}-commands`);
  mkdirSync(commands, { recursive: true });
  writeFileSync(join(commands, "nft"), `#!/bin/sh\nexec chroot ${quote(system)} nft "$@"\n`, {
    mode: 0o755,
  });
  return { ENGINE: DOCKERD, SYSTEM: system, PATH: [commands, process.env.PATH].join(delimiter) };
}

const DOCKERD = join(PROJECT, "test", "runner", "matrix", "dockerd.sh");
/**
 * The Docker version of the module that engine29/go.mod pins, from the module's
 * releases/versions.yaml. A build does not know its version without this value.
 */
const VERSION_29 = "29.8.1";
const PROGRAMS_29: readonly GoProgram[] = ["dockerd", "docker-proxy"].map((binary) => ({
  name: `engine29-${binary}`,
  folder: "test/runner/matrix/engine29",
  package: `github.com/moby/moby/v2/cmd/${binary}`,
  binary,
  ldflags: `-X github.com/moby/moby/v2/dockerversion.Version=${VERSION_29}`,
}));

export const ENGINES = {
  own: { from: "this machine", prepare: async () => ({}) },
  trixie: {
    from: "Debian 13",
    prepare: (log) => systemOf("trixie", log),
  },
  forky: {
    from: "Debian testing",
    prepare: (log) => systemOf("forky", log),
  },
  /** The engine itself is built from source; runc, containerd, iptables and nft are Debian's. */
  built29: {
    from: "Go module, runc of Debian testing",
    prepare: async (log) => {
      const programs = cacheFolder("engines", "29");
      mkdirSync(programs, { recursive: true });
      for (const program of PROGRAMS_29) await run("cp", [await build(program, { log }), programs]);
      return { ...(await systemOf("forky", log)), PROGRAMS: programs };
    },
  },
} satisfies Readonly<Record<string, Engine>>;
export type EngineName = keyof typeof ENGINES;

/** The Debian packages for an engine's root file system. `docker top` needs procps. */
const PACKAGES = ["docker.io", "iptables", "nftables", "procps", "ca-certificates"];

/**
 * Returns the folder of a Debian root file system with Docker installed. The first call creates it
 * with mmdebstrap, and later calls use the cache.
 */
async function debian(suite: string, log: (line: string) => void): Promise<string> {
  const packagesHash = createHash("sha256").update(PACKAGES.join()).digest("hex").slice(0, 12);
  const folder = cacheFolder("engines", `${suite}-${packagesHash}`);
  if (existsSync(folder)) return folder;
  log(`making a system of Debian ${suite}`);
  mkdirSync(dirname(folder), { recursive: true });
  const scratch = mkdtempSync(`${folder}.`);
  try {
    // Accept expired package lists, because a snapshot mirror serves old lists for Debian testing.
    // Their signatures are still verified.
    const options = ["--quiet", "--variant=minbase", '--aptopt=Acquire::Check-Valid-Until "false"'];
    await run("mmdebstrap", [
      ...options,
      `--include=${PACKAGES.join()}`,
      "--format=directory",
      suite,
      scratch,
    ]);
    renameSync(scratch, folder);
  } catch (error) {
    rmSync(scratch, { recursive: true, force: true });
    throw new SetupError(`could not create a system of Debian ${suite}:\n${errorTail(error)}`);
  }
  return folder;
}
