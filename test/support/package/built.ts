import { chmodSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import type { Tarball } from "../../../toolchain/package/build.ts";
import { packed } from "./packed.ts";

/**
 * The entries of node_modules that a test program needs besides dockernet, including dockernet's
 * dependencies.
 */
const BESIDE = [
  "@balena",
  "@exodus",
  "@pulumi",
  "@types",
  "fastest-levenshtein",
  "fflate",
  "ip-address",
  "p-limit",
  "p-retry",
  "p-wait-for",
  "pbf",
  "yocto-queue",
  "zod",
];

/** The dockernet npm package after it was built, packed and installed for a test program. */
export interface Installed {
  readonly tarball: Tarball;
  /** The folder in the program's node_modules that holds the unpacked tarball. */
  readonly unpacked: string;
  /** A folder in which a program can import `dockernet` and dockernet's peer dependencies. */
  readonly program: string;
}

/**
 * Unpacks the package of a released commit, or by default of this checkout, as `npm install` would.
 * The dependencies are symlinks into this checkout's node_modules, so nothing is downloaded.
 */
export async function installPackage(scratch: string, commit?: string): Promise<Installed> {
  const program = join(scratch, "program");
  const unpacked = join(program, "node_modules", "dockernet");
  const tarball = await packed(commit);
  mkdirSync(unpacked, { recursive: true });
  await run("tar", ["-xzf", tarball.path, "-C", unpacked, "--strip-components=1"]);
  for (const name of BESIDE)
    symlinkSync(join(PROJECT, "node_modules", name), join(program, "node_modules", name));
  const { bin = {} } = JSON.parse(readFileSync(join(unpacked, "package.json"), "utf8"));
  mkdirSync(join(program, "node_modules", ".bin"));
  for (const [name, path] of Object.entries<string>(bin)) {
    chmodSync(join(unpacked, path), 0o755);
    symlinkSync(join(unpacked, path), join(program, "node_modules", ".bin", name));
  }
  return { tarball, unpacked, program };
}
