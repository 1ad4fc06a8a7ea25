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

/** Condition of a stack's state in a file backend. */
export type StateFileCondition =
  | { readonly kind: "good" }
  | { readonly kind: "missing" }
  | { readonly kind: "damaged"; readonly reason: string };

/**
 * A state that has made nothing counts as missing: it may have been begun after a loss. Throws if
 * the system does not let it be read.
 */
export function lookAtState(backend: string, stack: string): StateFileCondition {
  const file = stateFile(backend, stack);
  if (!isThere(file)) {
    // With PULUMI_DIY_BACKEND_COMPRESSION the state is in a file that only Pulumi reads.
    return [".gz", ".zst"].some((end) => isThere(file + end))
      ? { kind: "good" }
      : { kind: "missing" };
  }
  try {
    const attributes = attributesOf(file);
    if (isThere(attributes) && readFileSync(attributes, "utf8").trim() === "") {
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
 * Pulumi cannot read a state with an empty attributes file, but tolerates a missing one
 * (gocloud.dev, fileblob).
 */
const attributesOf = (file: string): string => `${file}.attrs`;

const isThere = (file: string): boolean => statSync(file, { throwIfNoEntry: false }) !== undefined;

/**
 * Returns the good copies of a stack's state, newest first: this project's, and those that Pulumi
 * leaves in a file backend, which are the state after each run, before the last change and before a
 * removal.
 */
export function goodCopies(backend: string, stack: string): Checkpoint[] {
  const own = copiesFolder(backend);
  const inPulumi = (...path: string[]) => join(backend, ".pulumi", ...path);
  const places: readonly (readonly [folder: string, ends: string])[] = [
    ...(own ? [[join(own, stack), ".json"] as const] : []),
    [inPulumi("history", PROJECT_NAME, stack), ".checkpoint.json"],
    [inPulumi("backups", PROJECT_NAME, stack), ".json"],
  ];
  const files = places.flatMap(([folder, ends]) =>
    filesIn(folder)
      .filter((name) => name.endsWith(ends))
      .map((name) => join(folder, name)),
  );
  const state = stateFile(backend, stack);
  return [state, ...files, `${state}.bak`]
    .filter(isThere)
    .flatMap(readGood)
    .sort((a, b) => b.time.getTime() - a.time.getTime());
}

function readGood(file: string): Checkpoint[] {
  try {
    const checkpoint = readCheckpoint(file);
    // The project's copies are named after the time of the state, not of the copy.
    const named = /(\d{4}-\d\d-\d\dT[\d:.]+Z)\.json$/.exec(file)?.[1];
    return [named ? { ...checkpoint, time: new Date(named) } : checkpoint];
  } catch (error) {
    contentProblem(error);
    return [];
  }
}

/**
 * Returns the ids of the resources in a checkpoint, without those of Pulumi's own, such as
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

/** Replaces a stack's state by a copy; keeps the previous file next to it. */
export function restore(backend: string, stack: string, { file }: Checkpoint): void {
  const state = stateFile(backend, stack);
  const content = readFileSync(file);
  if (existsSync(state)) renameSync(state, `${state}.damaged-${new Date().toISOString()}`);
  rmSync(attributesOf(state), { force: true });
  writeDurably(state, content);
}
