import { dirname, join } from "node:path";
import { buildPackage, type Tarball } from "../../../toolchain/package/build.ts";
import { builtOnce } from "../builtOnce.ts";
import { releasedSources } from "../released/checkout.ts";

/** Packs a released commit, or by default this checkout. All tests of a run share the tarball. */
export const packed = (commit?: string): Promise<Tarball> =>
  builtOnce(`package-${commit ?? "checkout"}`, async (folder) => {
    const sources = commit === undefined ? undefined : await releasedSources(commit);
    return buildPackage(join(folder, "dockernet"), sources);
  });

/** Returns the path of the tarball of {@link packed}. */
export const tarballOf = async (commit?: string): Promise<string> => (await packed(commit)).path;

/** Returns the path of the package's `dockernet` command, which is one file for Node.js. */
export const packedCommand = async (): Promise<string> =>
  join(dirname(await tarballOf()), "dockernet", "dist", "dockernet.cjs");
