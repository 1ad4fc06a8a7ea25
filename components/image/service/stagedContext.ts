import {
  chmodSync,
  constants,
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { privateFolder } from "../../internal/util/privateFolder.ts";
import type { BuiltImage } from "./builtImage.ts";
import { contextFiles, ignoreRulesOf, ownIgnoreFileOf } from "./contextFiles.ts";

// The provider's legacy builder, which builds on remote engines, sends the context as an archive.
// That builder knows only `.dockerignore`, and leaves out a Dockerfile that `.dockerignore` lists.
// In these cases the builder gets a temporary copy of exactly the right files.

/** The name under which a copy of the context has a Dockerfile from outside of the context. */
const OUTSIDE_DOCKERFILE = ".dockernet.Dockerfile";

export const dockerfilePathOf = ({ context, dockerfile = "Dockerfile" }: BuiltImage): string =>
  resolve(context, dockerfile);

function dockerfileInContext(source: BuiltImage): string | undefined {
  if (source.dockerfileText !== undefined) return undefined;
  const path = relative(realpathSync(source.context), realpathSync(dockerfilePathOf(source)));
  return path.startsWith("../") ? undefined : path;
}

export function needsStaging(source: BuiltImage, isLegacyBuilder: boolean): boolean {
  const dockerfilePath = dockerfilePathOf(source);
  // DOCKER_BUILDKIT=0 selects the legacy builder on any engine, and ignored files may be secrets.
  if (ownIgnoreFileOf(dockerfilePath)) return true;
  if (source.dockerfileText !== undefined) return true;
  if (!isLegacyBuilder || !existsSync(dockerfilePath)) return false;
  const path = dockerfileInContext(source);
  // The builder gives a Dockerfile from outside a random name, which would defeat the build cache.
  return path === undefined || ignoreRulesOf(source.context, dockerfilePath).ignores(path);
}

export interface StagedContext {
  readonly context: string;
  /** The Dockerfile's path relative to the copy. */
  readonly dockerfile: string;
  remove(): void;
}

/** Copies the files of a build, with the Dockerfile, into a private temporary folder. */
export async function stageContext(source: BuiltImage): Promise<StagedContext> {
  const dockerfilePath = dockerfilePathOf(source);
  const { files, folders } = contextFiles(source.context, dockerfilePath);
  const dockerfile = dockerfileInContext(source) ?? OUTSIDE_DOCKERFILE;
  const { path, remove } = await privateFolder("dockernet-build-");
  const context = join(path, "context");
  try {
    for (const folder of [".", ...folders]) {
      const { mode } = statSync(join(source.context, folder));
      mkdirSync(join(context, folder), { recursive: true });
      chmodSync(join(context, folder), mode | 0o700);
    }
    for (const file of files) copyEntry(join(source.context, file), join(context, file));
    if (source.dockerfileText !== undefined)
      writeFileSync(join(context, dockerfile), source.dockerfileText);
    else if (!files.includes(dockerfile))
      copyEntry(realpathSync(dockerfilePath), join(context, dockerfile));
    // The rules have been applied, and the builder must not apply the wrong rules on top.
    if (needsStaging(source, true)) rmSync(join(context, ".dockerignore"), { force: true });
  } catch (error) {
    remove();
    throw error;
  }
  return { context, dockerfile, remove };
}

function copyEntry(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  if (lstatSync(from).isSymbolicLink()) symlinkSync(readlinkSync(from), to);
  else copyFileSync(from, to, constants.COPYFILE_FICLONE);
}
