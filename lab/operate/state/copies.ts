import { existsSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { writeDurably } from "../../../toolchain/copies.ts";
import { PROJECT_NAME } from "../../../toolchain/environment.ts";
import {
  type Checkpoint,
  contentProblem,
  copiesFolder,
  filesIn,
  readCheckpoint,
  stateFile,
} from "../../../toolchain/fileBackend.ts";

export type StateFileCondition =
  | { readonly kind: "good" }
  | { readonly kind: "missing" }
  | { readonly kind: "damaged"; readonly reason: string };

/**
 * Inspects a stack's state file. A state without any created resources counts as missing, because
 * the stack may have been initialised again after the real state was lost. Throws on an I/O error,
 * such as a denied permission.
 */
export function inspectStateFile(backend: string, stack: string): StateFileCondition {
  const file = stateFile(backend, stack);
  if (!fileExists(file)) {
    // With PULUMI_DIY_BACKEND_COMPRESSION, the state file is compressed. Only Pulumi reads
    // compressed states, so assume that a compressed state is good.
    return [".gz", ".zst"].some((end) => fileExists(file + end))
      ? { kind: "good" }
      : { kind: "missing" };
  }
  try {
    const attributes = attributesOf(file);
    if (fileExists(attributes) && readFileSync(attributes, "utf8").trim() === "") {
      return {
        kind: "damaged",
        reason: `a run was killed while it wrote ${attributes}, which is empty`,
      };
    }
    return { kind: idsIn(readCheckpoint(file)).size > 0 ? "good" : "missing" };
  } catch (error) {
    return { kind: "damaged", reason: contentProblem(error) };
  }
}

/**
 * Returns the path of the attributes file next to a state file. Pulumi cannot read the state if the
 * attributes file is empty, but tolerates a missing attributes file (gocloud.dev, fileblob).
 */
const attributesOf = (file: string): string => `${file}.attrs`;

const fileExists = (file: string): boolean =>
  statSync(file, { throwIfNoEntry: false }) !== undefined;

/**
 * Returns the undamaged copies of a stack's state, newest first. Searches dockernet's own copies
 * and the copies that Pulumi writes to a file backend: after each run, before the last change, and
 * before a stack is removed.
 */
export function goodCopies(backend: string, stack: string): Checkpoint[] {
  const own = copiesFolder(backend);
  const inPulumi = (...path: string[]) => join(backend, ".pulumi", ...path);
  const places: (readonly [folder: string, ends: string])[] = [];
  if (own) places.push([join(own, stack), ".json"]);
  places.push(
    [inPulumi("history", PROJECT_NAME, stack), ".checkpoint.json"],
    [inPulumi("backups", PROJECT_NAME, stack), ".json"],
  );
  const files = places.flatMap(([folder, ends]) =>
    filesIn(folder)
      .filter((name) => name.endsWith(ends))
      .map((name) => join(folder, name)),
  );
  const state = stateFile(backend, stack);
  return [state, ...files, `${state}.bak`]
    .filter(fileExists)
    .flatMap(readGood)
    .sort((a, b) => b.time.getTime() - a.time.getTime());
}

function readGood(file: string): Checkpoint[] {
  try {
    const checkpoint = readCheckpoint(file);
    // When dockernet copies a Pulumi state file, the copy's file name records when the state was
    // written. Prefer that time to the time at which the copy was made.
    const named = /(\d{4}-\d\d-\d\dT[\d:.]+Z)\.json$/.exec(file)?.[1];
    return [named ? { ...checkpoint, time: new Date(named) } : checkpoint];
  } catch (error) {
    contentProblem(error);
    return [];
  }
}

/**
 * Returns the ids of the resources in a state file, except Pulumi's built-in resources such as
 * providers.
 */
export function idsIn({ file }: Checkpoint): Set<string> {
  const { checkpoint } = JSON.parse(readFileSync(file, "utf8")) as {
    checkpoint: { latest?: { resources?: { id?: string; type?: string }[] } | null };
  };
  return new Set(
    (checkpoint.latest?.resources ?? []).flatMap(({ id, type }) =>
      type?.startsWith("pulumi:") ? [] : (id ?? []),
    ),
  );
}

/** Replaces a stack's state file with a copy. The previous file is renamed to `*.damaged-TIME`. */
export function restore(backend: string, stack: string, { file }: Checkpoint): void {
  const state = stateFile(backend, stack);
  const content = readFileSync(file);
  if (existsSync(state)) renameSync(state, `${state}.damaged-${new Date().toISOString()}`);
  rmSync(attributesOf(state), { force: true });
  writeDurably(state, content);
}
