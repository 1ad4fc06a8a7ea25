import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { errorTail, run } from "../../components/internal/util/run.ts";
import { CHECKOUT_DATA_FOLDER, PROJECT } from "../environment.ts";
import { SetupError } from "../step.ts";

/**
 * The folder into which the built npm package is unpacked. The tarball is written next to this
 * folder.
 */
export const PACKAGE = join(CHECKOUT_DATA_FOLDER, "package", "dockernet");
const NOT_PACKED = [".dockernet", ".git", "dist", "node_modules"];

/** The tarball that `npm pack` created, with its list of files. All sizes are in bytes. */
export interface Tarball {
  readonly path: string;
  readonly name: string;
  readonly version: string;
  readonly size: number;
  readonly unpackedSize: number;
  readonly files: readonly { readonly path: string; readonly size: number }[];
}

type Packed = Omit<Tarball, "path"> & { readonly filename: string };

/**
 * Builds the npm package in the same way as an npm install from git, and unpacks the tarball into
 * `folder`. Any previous content of `folder` is deleted.
 */
export async function buildPackage(folder: string, sources = PROJECT): Promise<Tarball> {
  const into = dirname(folder);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  // Build in a temporary copy of the checkout, so that concurrent builds do not collide and the
  // checkout's tools never see compiled files.
  const copy = mkdtempSync(join(tmpdir(), "dockernet-build-"));
  try {
    const filter = (path: string) => !NOT_PACKED.includes(relative(sources, path));
    cpSync(sources, copy, { recursive: true, filter });
    symlinkSync(join(PROJECT, "node_modules"), join(copy, "node_modules"));
    const pack = ["pack", "--json", "--ignore-scripts=false", "--pack-destination", into];
    const printed = await run("npm", pack, { cwd: copy }).catch((error) => {
      throw new SetupError(`could not build the npm package:\n${errorTail(error)}`);
    });
    // `npm pack --json` prints an array up to npm 11, and an object keyed by package name from npm
    // 12 on. Object.values handles both.
    const [packed] = Object.values<Packed>(JSON.parse(printed));
    if (!packed) throw new SetupError(`npm pack reported no package: ${printed}`);
    const path = join(into, packed.filename);
    await run("tar", ["-xzf", path, "-C", folder, "--strip-components=1"]);
    return { ...packed, path };
  } finally {
    rmSync(copy, { recursive: true });
  }
}
