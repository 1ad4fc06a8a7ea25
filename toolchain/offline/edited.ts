import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type RunOptions, run } from "../../components/internal/util/run.ts";
import type { Edit } from "./edits.ts";

/**
 * Writes patched copies of a Go module's dependencies into `scratch`, and returns the `-modfile`
 * flag that makes Go use the copies. Copies are needed because Go's `-overlay` cannot replace files
 * in the module cache.
 */
export async function editedModules(
  edits: Readonly<Record<string, readonly Edit[]>>,
  scratch: string,
  options: RunOptions & { readonly cwd: string },
): Promise<string> {
  for (const name of ["go.mod", "go.sum"])
    copyFileSync(join(options.cwd, name), join(scratch, name));
  const flag = `-modfile=${join(scratch, "go.mod")}`;
  for (const [module, changes] of Object.entries(edits)) {
    // `go mod download` verifies the dependency against go.sum before we patch it.
    const { Dir } = JSON.parse(
      await run("go", ["mod", "download", "-json", flag, module], options),
    ) as { Dir: string };
    const copy = join(scratch, module);
    copySources(Dir, copy);
    for (const edit of changes) apply(copy, edit);
    await run("go", ["mod", "edit", flag, `-replace=${module}=${copy}`], options);
  }
  return flag;
}

/**
 * Copies a Go source tree without its tests. Permissions are not copied, because files in the
 * module cache are read-only.
 */
function copySources(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const source = join(from, entry.name);
    const target = join(to, entry.name);
    if (/^testdata$|_test\.go$/.test(entry.name)) continue;
    if (entry.isDirectory()) copySources(source, target);
    else writeFileSync(target, readFileSync(source));
  }
}

function apply(folder: string, [name, pattern, replacement = ""]: Edit): void {
  const file = join(folder, name);
  if (pattern === undefined) {
    rmSync(file);
    return;
  }
  const text = readFileSync(file, "utf8");
  if (text.search(pattern) < 0)
    throw new Error(`${name} has no match for ${pattern}; update toolchain/offline/edits.ts`);
  writeFileSync(file, text.replace(pattern, replacement));
}
