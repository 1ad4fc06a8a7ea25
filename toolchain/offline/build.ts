import { createHash } from "node:crypto";
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { errorTail, run } from "../../components/internal/util/run.ts";
import { cacheFolder } from "../cache.ts";
import { which } from "../run.ts";
import { SetupError } from "../step.ts";
import { CLI_VERSION, COMPOSE_VERSION } from "../versions.ts";
import { editedModules } from "./edited.ts";
import { EDITS, LANGUAGE_HOST_EDITS } from "./edits.ts";

/** A program built from a Go module of this project. */
export interface GoProgram {
  readonly name: string;
  /** The folder of the program's Go module, relative to the project's root. */
  readonly folder: string;
  /** The Go package to build: an import path, or a folder in the module, such as `.`. */
  readonly package: string;
  readonly binary: string;
  readonly ldflags?: string;
  /** Patches to apply to the program's dependencies before the build, keyed by Go module path. */
  readonly edits?: typeof EDITS;
}

const PROJECT = fileURLToPath(new URL("../..", import.meta.url));
/**
 * Go compiler flags that shorten the build. They omit debug information, which the linker strips
 * anyway, and allow inlining only in the standard library, where the programs spend their time.
 */
export const GO_COMPILER_FLAGS = ["'-gcflags=all=-dwarf=false -l'", "-gcflags=std=-dwarf=false"];
const SHARED = { folder: "toolchain/offline", edits: EDITS };

export const GO_PROGRAMS: readonly GoProgram[] = [
  {
    name: "cli",
    ...SHARED,
    package: "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi",
    binary: "pulumi",
    ldflags: `-X github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=${CLI_VERSION}`,
  },
  {
    name: "language-nodejs",
    folder: "toolchain/offline/language-nodejs",
    package: "github.com/pulumi/pulumi/sdk/v3/nodejs/cmd/pulumi-language-nodejs",
    binary: "pulumi-language-nodejs",
    edits: LANGUAGE_HOST_EDITS,
  },
  {
    name: "language-python",
    folder: "toolchain/offline/language-nodejs",
    package: "github.com/pulumi/pulumi/sdk/v3/python/cmd/pulumi-language-python",
    binary: "pulumi-language-python",
  },
  { name: "python-sdk", ...SHARED, package: "./python-sdk", binary: "pulumi-python-sdk" },
  { name: "docker", ...SHARED, package: "./docker", binary: "pulumi-resource-docker" },
  { name: "command", ...SHARED, package: "./command", binary: "pulumi-resource-command" },
  {
    name: "compose",
    folder: "toolchain/offline/compose",
    package: "github.com/docker/compose/v5/cmd",
    binary: "docker-compose",
    ldflags: `-X github.com/docker/compose/v5/internal.Version=v${COMPOSE_VERSION}`,
  },
  {
    name: "linearizable",
    folder: "test/support/etcd/linearizable",
    package: ".",
    binary: "linearizable",
  },
];

export function goProgramNamed(name: string): GoProgram {
  const program = GO_PROGRAMS.find((each) => each.name === name);
  if (!program) throw new Error(`unknown Go program ${name}`);
  return program;
}

/**
 * Returns the path of the program's cached binary, or undefined if its current sources have not
 * been built.
 */
export function builtBinaryPath(program: GoProgram): string | undefined {
  const path = pathOf(program);
  return existsSync(path) ? path : undefined;
}

/**
 * Builds a Go program unless its binary is cached, and returns the binary's path. Two processes may
 * safely call this at the same time.
 */
export async function build(
  program: GoProgram,
  { log = () => {} }: { log?: (line: string) => void } = {},
): Promise<string> {
  const target = pathOf(program);
  if (existsSync(target)) return target;
  await requireGo(program);
  log(`building ${program.binary} from source`);
  const began = performance.now();
  mkdirSync(dirname(dirname(target)), { recursive: true });
  const scratch = mkdtempSync(`${dirname(target)}.`);
  try {
    const made = join(scratch, program.binary);
    const ldflags = `-s -w ${program.ldflags ?? ""}`;
    await go(program, "build", "-ldflags", ldflags, "-o", made, program.package).catch((error) => {
      throw new SetupError(`could not build ${program.binary}:\n${errorTail(error)}`);
    });
    mkdirSync(dirname(target), { recursive: true });
    renameSync(made, target);
  } finally {
    rmSync(scratch, { recursive: true });
  }
  log(`built ${program.binary} in ${((performance.now() - began) / 1000).toFixed(0)} s`);
  return target;
}

/** Runs `go VERB ARGS` in a program's module, using the patched copies of its dependencies. */
export async function go(program: GoProgram, verb: string, ...args: string[]): Promise<string> {
  const options = { cwd: goFolder(program), env: await goEnvironment() };
  const scratch = mkdtempSync(join(tmpdir(), "dockernet-go-"));
  try {
    const flags = program.edits ? [await editedModules(program.edits, scratch, options)] : [];
    return await run("go", [verb, ...flags, ...args], options);
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

/**
 * Returns the environment variables for Go commands. Builds and Go tests both use them, because
 * they share Go's build cache only if their flags match. The machine's other Go settings, such as
 * GOPROXY, still apply.
 */
async function goEnvironment(): Promise<NodeJS.ProcessEnv> {
  const [sumdb, flags] = await Promise.all([
    run("go", ["env", "GONOSUMDB"]),
    run("go", ["env", "GOFLAGS"]),
  ]);
  // Go's checksum database lacks the kreuzwerker module, so only go.sum verifies its download.
  const unlisted = [sumdb, "github.com/kreuzwerker"].filter(Boolean);
  return {
    CGO_ENABLED: "0",
    GOWORK: "off",
    // Disable garbage collection below GOMEMLIMIT to save time: most packages compile without
    // reaching the limit.
    GOGC: "off",
    GOMEMLIMIT: "768MiB",
    GONOSUMDB: unlisted.join(","),
    // Disable VCS stamping, which would make builds differ and fails if git distrusts the checkout.
    GOFLAGS: [flags, "-mod=readonly", "-buildvcs=false", "-trimpath", ...GO_COMPILER_FLAGS]
      .filter(Boolean)
      .join(" "),
  };
}

/** Returns the absolute path of a program's Go module. */
export const goFolder = (program: GoProgram): string => join(PROJECT, program.folder);

const pathOf = (program: GoProgram): string =>
  cacheFolder("toolchain", `${program.name}-${hashOf(program)}`, program.binary);

/**
 * Returns a program's key in the build cache: a hash of all build inputs except the Go version,
 * which only has to be recent enough.
 */
function hashOf(program: GoProgram): string {
  const folder = goFolder(program);
  const edits = Object.entries(program.edits ?? {}).join();
  const hash = createHash("sha256").update(
    JSON.stringify([program.package, program.ldflags, edits, process.platform, process.arch]),
  );
  const own = program.package.startsWith(".") ? [`${program.package}/**/*.{go,mod}`] : [];
  const files = globSync(["go.{mod,sum}", ...own], { cwd: folder })
    .filter((file) => !file.endsWith("_test.go"))
    .sort();
  for (const file of files) hash.update(`\0${file}\0`).update(readFileSync(join(folder, file)));
  return hash.digest("hex").slice(0, 12);
}

async function requireGo(program: GoProgram): Promise<void> {
  const [, needed = ""] =
    /^go ([\d.]+)/m.exec(readFileSync(join(goFolder(program), "go.mod"), "utf8")) ?? [];
  const needs = `building ${program.binary} from source requires Go ${needed} or newer`;
  if (!which("go")) throw new SetupError(`missing: Go; ${needs}`);
  // Run `go version` in the module's folder, because there an older Go downloads the toolchain that
  // go.mod requires, if GOTOOLCHAIN allows it.
  const output = await run("go", ["version"], { cwd: goFolder(program) }).catch((error) => {
    throw new SetupError(`${needs}; go version failed: ${errorTail(error, 1)}`);
  });
  const [, installed = ""] = /go(\d+\.\d+(\.\d+)?)/.exec(output) ?? [];
  if (installed === "") throw new SetupError(`${needs}; go version printed: ${output}`);
  if (installed.localeCompare(needed, "en", { numeric: true }) < 0) {
    throw new SetupError(`${needs}; this machine has ${installed}`);
  }
}
