import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { errorTail, run } from "../../components/lib/util/run.ts";
import { OWN, PROJECT } from "../environment.ts";
import { SetupError } from "../step.ts";

/** Folder of the unpacked package; the tarball is beside it. */
export const PACKAGE = join(OWN, "package", "dockernet");
const NOT_PACKED = [".dockernet", ".git", "dist", "node_modules"].map((name) =>
  join(PROJECT, name),
);

/** Output of `npm pack`: the tarball, its size in bytes, and its files. */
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
 * Packs the npm package as npm does when it installs it from git, and unpacks it in a folder,
 * replacing its content.
 */
export async function buildPackage(folder: string): Promise<Tarball> {
  const into = dirname(folder);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  // Builds in a copy, so concurrent builds do not collide and the checkout's tools never see
  // compiled files.
  const copy = mkdtempSync(join(tmpdir(), "dockernet-build-"));
  try {
    cpSync(PROJECT, copy, { recursive: true, filter: (path) => !NOT_PACKED.includes(path) });
    symlinkSync(join(PROJECT, "node_modules"), join(copy, "node_modules"));
    const pack = ["pack", "--json", "--ignore-scripts=false", "--pack-destination", into];
    const printed = await run("npm", pack, { cwd: copy }).catch((error) => {
      throw new SetupError(`could not build the npm package:\n${errorTail(error)}`);
    });
    // A list up to npm 11, and an object by package name from npm 12 on.
    const [packed] = Object.values<Packed>(JSON.parse(printed));
    if (!packed) throw new SetupError(`npm pack reported no package: ${printed}`);
    const path = join(into, packed.filename);
    await run("tar", ["-xzf", path, "-C", folder, "--strip-components=1"]);
    return { ...packed, path };
  } finally {
    rmSync(copy, { recursive: true });
  }
}
