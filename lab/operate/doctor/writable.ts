import { accessSync, constants, existsSync, statfsSync } from "node:fs";
import { dirname } from "node:path";
import { type Finding, ok, problem, systemProblem } from "../../../components/internal/index.ts";

/** The free disk space to require: a generous estimate for a Pulumi state and its backups. */
const NEEDED_BYTES = 16 * 2 ** 20;

/**
 * Checks that Pulumi can write to the folders of the state and the settings. For a folder that does
 * not exist yet, checks the nearest existing parent, in which Pulumi would create the folder.
 */
export const judgeWritable = (folders: readonly string[]): Finding[] =>
  [...new Set(folders.map(nearestExisting))].map(judgeFolder);

const nearestExisting = (folder: string): string =>
  existsSync(folder) ? folder : nearestExisting(dirname(folder));

function judgeFolder(folder: string): Finding {
  const refused = (what: string, fix: string) =>
    problem("writable", what, { why: "Pulumi writes to this folder", fix });
  try {
    accessSync(folder, constants.W_OK | constants.X_OK);
    const { bavail, bsize } = statfsSync(folder);
    if (bavail * bsize >= NEEDED_BYTES) return ok("writable", `Pulumi can write to ${folder}`);
    return refused(`the disk of ${folder} is full`, "free some space on that disk");
  } catch (error) {
    const what = systemProblem(error) ?? String(error);
    return refused(what, "make the folder writable for this user, or use a writable clone");
  }
}
