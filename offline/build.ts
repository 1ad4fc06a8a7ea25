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
import { errorTail, run } from "../components/lib/util/run.ts";
import { cacheFolder } from "../toolchain/cache.ts";
import { which } from "../toolchain/run.ts";
import { SetupError } from "../toolchain/step.ts";
import { COMPOSE_VERSION, VERSIONS } from "../toolchain/versions.ts";
import { editedModules } from "./edited.ts";
import { EDITS } from "./edits.ts";

/** A program built from a Go module of this project. */
export interface GoProgram {
  readonly name: string;
  /** Folder of the module, relative to the project's root. */
  readonly folder: string;
  /** Go package to build: an import path, or a folder of the module, such as `.`. */
  readonly package: string;
  readonly binary: string;
  readonly ldflags?: string;
  /** Changes of its dependencies, by module. */
  readonly edits?: typeof EDITS;
}

const PROJECT = fileURLToPath(new URL("..", import.meta.url));
const CLI_VERSION = `github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=${VERSIONS.pulumi}`;
/**
 * No debugging information, which the linker drops anyway. Inlining only in the standard library,
 * where programs spend their time.
 */
export const COMPILER = ["'-gcflags=all=-dwarf=false -l'", "-gcflags=std=-dwarf=false"];
const SHARED = { folder: "offline", edits: EDITS };

export const GO_PROGRAMS: readonly GoProgram[] = [
  {
    name: "cli",
    ...SHARED,
    package: "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi",
    binary: "pulumi",
    ldflags: `-X ${CLI_VERSION}`,
  },
  {
    name: "language-nodejs",
    folder: "offline/language-nodejs",
    package: "github.com/pulumi/pulumi/sdk/v3/nodejs/cmd/pulumi-language-nodejs",
    binary: "pulumi-language-nodejs",
  },
  {
    name: "language-python",
    folder: "offline/language-nodejs",
    package: "github.com/pulumi/pulumi/sdk/v3/python/cmd/pulumi-language-python",
    binary: "pulumi-language-python",
  },
  { name: "python-sdk", ...SHARED, package: "./python-sdk", binary: "pulumi-python-sdk" },
  { name: "docker", ...SHARED, package: "./docker", binary: "pulumi-resource-docker" },
  { name: "command", ...SHARED, package: "./command", binary: "pulumi-resource-command" },
  {
    name: "compose",
    folder: "offline/compose",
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

/** The path of a program if the cache has it, built from its current sources. */
export function isBuilt(program: GoProgram): string | undefined {
  const path = pathOf(program);
  return existsSync(path) ? path : undefined;
}

/**
 * Builds a program unless the cache has it; returns its path. Safe to call from two processes at
 * once.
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

/** Runs a command of Go in a program's module, with its edited dependencies. */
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
 * Environment variables for Go, for building a program and for its tests, which share Go's build
 * cache only with the same flags. Other Go settings of the machine, such as GOPROXY, apply.
 */
async function goEnvironment(): Promise<NodeJS.ProcessEnv> {
  const [sumdb, flags] = await Promise.all([
    run("go", ["env", "GONOSUMDB"]),
    run("go", ["env", "GOFLAGS"]),
  ]);
  // The checksum database does not have this module; go.sum pins it.
  const unlisted = [sumdb, "github.com/kreuzwerker"].filter(Boolean);
  return {
    CGO_ENABLED: "0",
    GOWORK: "off",
    // The compiler is done with most packages before it needs to collect garbage.
    GOGC: "off",
    GOMEMLIMIT: "768MiB",
    GONOSUMDB: unlisted.join(","),
    // No VCS stamping: it would make builds differ, and fails if git does not trust the checkout.
    GOFLAGS: [flags, "-mod=readonly", "-buildvcs=false", "-trimpath", ...COMPILER]
      .filter(Boolean)
      .join(" "),
  };
}

/** Folder of a program's module. */
export const goFolder = (program: GoProgram): string => join(PROJECT, program.folder);

const pathOf = (program: GoProgram): string =>
  cacheFolder("toolchain", `${program.name}-${hashOf(program)}`, program.binary);

/**
 * The build cache's key: a hash of everything that determines the program except the version of Go,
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
  // In the module's folder, where an older Go may download the required toolchain if GOTOOLCHAIN
  // allows it.
  const says = await run("go", ["version"], { cwd: goFolder(program) }).catch((error) => {
    throw new SetupError(`${needs}; go version failed: ${errorTail(error, 1)}`);
  });
  const [, has = ""] = /go(\d+\.\d+(\.\d+)?)/.exec(says) ?? [];
  if (has === "") throw new SetupError(`${needs}; go version printed: ${says}`);
  if (has.localeCompare(needed, "en", { numeric: true }) < 0) {
    throw new SetupError(`${needs}; this machine has ${has}`);
  }
}
