import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

const DOUBTFUL = ".doubtful.tar";

/** Returns the file name of a backup taken at `time`, such as `etcd-2026-11-24T16-21-27Z.tar`. */
export const backupName = (time: Date, isDoubtful = false): string =>
  `etcd-${stampOf(time)}${isDoubtful ? DOUBTFUL : ".tar"}`;
const BACKUP_NAME = /^etcd-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ(\.doubtful)?\.tar$/;

export const isTrusted = (file: string): boolean => !file.endsWith(DOUBTFUL);

/** Returns a time as a part of a file's name. */
export const stampOf = (time: Date): string =>
  time.toISOString().replace(/\.\d+/, "").replaceAll(":", "-");

/** Returns the paths of the backups in a folder, oldest backup first. */
export function backupsIn(folder: string): string[] {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const backups = names.filter((name) => BACKUP_NAME.test(name)).sort();
  return backups.map((name) => join(folder, name));
}

/**
 * Keeps `latest` and the newest other backups, `keep` in all. A doubtful backup does not count, and
 * stays while an older backup stays. Returns the removed files.
 */
export function pruneBackups(folder: string, keep: number, latest: string): string[] {
  // After a clock was set back, `latest` does not have the last name.
  const others = backupsIn(folder).filter((file) => file !== latest);
  const trusted = others.filter(isTrusted);
  const kept = [latest, ...trusted.slice(Math.max(0, trusted.length - (keep - 1)))];
  const removed = others.filter((file) =>
    isTrusted(file) ? !kept.includes(file) : kept.every((each) => file < each),
  );
  for (const file of removed) rmSync(file, { force: true });
  return removed;
}
