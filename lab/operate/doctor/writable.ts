import { accessSync, constants, existsSync, statfsSync } from "node:fs";
import { dirname } from "node:path";
import { systemProblem } from "../../../toolchain/systemProblem.ts";
import { type Finding, ok, problem } from "../../hosts/finding.ts";

/** Upper limit for the size of a state and its copies. */
const NEEDED_BYTES = 16 * 2 ** 20;

/**
 * Whether Pulumi can write to the folders of states and settings. A missing folder is created in
 * its nearest parent.
 */
export const judgeWritable = (folders: readonly string[]): Finding[] =>
  [...new Set(folders.map(nearest))].map(judge);

const nearest = (folder: string): string =>
  existsSync(folder) ? folder : nearest(dirname(folder));

function judge(folder: string): Finding {
  const refused = (what: string, fix: string) =>
    problem("writable", what, { why: "Pulumi writes there", fix });
  try {
    accessSync(folder, constants.W_OK | constants.X_OK);
    const { bavail, bsize } = statfsSync(folder);
    if (bavail * bsize >= NEEDED_BYTES) return ok("writable", `Pulumi can write to ${folder}`);
    return refused(`the disk of ${folder} is full`, "free some space on it");
  } catch (error) {
    const what = systemProblem(error) ?? String(error);
    return refused(what, "make it writable for this user, or use a writable clone");
  }
}
