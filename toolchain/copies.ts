import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import {
  backendFolder,
  copiesFolder,
  countResources,
  filesIn,
  stacksIn,
  stateFile,
} from "./fileBackend.ts";

/** How many backup copies of each stack's Pulumi state are kept. */
const MAX_COPIES = 20;

/**
 * Backs up each valid Pulumi state file in the checkout's backend, unless the file is already
 * backed up. Each copy is named after the state file's modification time. A failed backup only
 * prints a warning, because the failure must not block the user's command.
 */
export function backUpStateFiles(backendUrl = process.env.PULUMI_BACKEND_URL ?? ""): void {
  const backend = backendFolder(backendUrl);
  const copies = backend && copiesFolder(backend);
  if (!backend || !copies) return;
  for (const stack of stacksIn(backend)) {
    try {
      keepCopy(stateFile(backend, stack), join(copies, stack));
    } catch (error) {
      console.error(`warning: could not copy the state of ${stack}: ${(error as Error).message}`);
    }
  }
}

function keepCopy(state: string, folder: string): void {
  const name = `${statSync(state).mtime.toISOString()}.json`;
  const known = filesIn(folder).filter((each) => each.endsWith(".json"));
  const newest = known.at(-1);
  if (newest === name) return;
  const content = readFileSync(state);
  if (!isValidState(content)) return;
  if (newest && readFileSync(join(folder, newest)).equals(content)) return;
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  writeDurably(join(folder, name), content);
  for (const old of [...known, name].sort().slice(0, -MAX_COPIES))
    rmSync(join(folder, old), { force: true });
}

function isValidState(content: Buffer): boolean {
  try {
    countResources(content.toString("utf8"));
    return true;
  } catch {
    return false;
  }
}

/**
 * Writes a file atomically, so that the file is never left half-written, even if the machine
 * crashes during the write.
 */
export function writeDurably(file: string, content: Buffer): void {
  const draft = `${file}.${process.pid}`;
  try {
    const opened = openSync(draft, "w", 0o600);
    try {
      writeFileSync(opened, content);
      fsyncSync(opened);
    } finally {
      closeSync(opened);
    }
    renameSync(draft, file);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
}
