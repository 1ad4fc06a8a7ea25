import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import { buildPackage, type Tarball } from "../../../toolchain/package/build.ts";

/** Packages that a program needs in addition to dockernet, and dockernet's dependencies. */
const BESIDE = ["@balena", "@pulumi", "@types", "ip-address"];

/** The npm package, built, packed, and installed in the folder of a program. */
export interface Installed {
  readonly tarball: Tarball;
  /** Folder of the unpacked tarball, in the program's node_modules. */
  readonly unpacked: string;
  /** Folder for programs: `dockernet` and its peers can be imported there. */
  readonly program: string;
}

/**
 * Builds and packs the package, and unpacks the tarball as npm would. The other packages are links
 * to this project's, so that nothing is downloaded.
 */
export async function installPackage(scratch: string): Promise<Installed> {
  const program = join(scratch, "program");
  const unpacked = join(program, "node_modules", "dockernet");
  const tarball = await buildPackage(unpacked);
  for (const name of BESIDE)
    symlinkSync(join(PROJECT, "node_modules", name), join(program, "node_modules", name));
  return { tarball, unpacked, program };
}
