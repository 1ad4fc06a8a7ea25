import { LabError } from "../hosts/errors.ts";
import { type EtcdHost, etcdScript, etcdStream, factsUntil } from "../hosts/etcd/script.ts";
import type { Progress } from "./cluster.ts";
import { type MemberInspection, RESTORE_SCRIPT as script } from "./inspect.ts";
import { type EtcdKey, isSameEntry, listedKeys, pairsOf, readableKey } from "./keys.ts";
import { type NetworkSource, storeVariable } from "./networks.ts";
import { type Backup, sending } from "./readBackup.ts";
import { authenticates } from "./restorePlan.ts";

export interface Preparation {
  readonly hosts: readonly EtcdHost[];
  /** What the plan has seen, in the order of `hosts`. */
  readonly members: readonly MemberInspection[];
  readonly backup: Backup;
  readonly networks: NetworkSource;
  /** True if the cluster's v2 API must be closed to named clients. */
  readonly locksV2: boolean;
  /** The clients' declared rights, as in rights.sh; may be empty. */
  readonly access: string;
  readonly progress: Progress;
  /** Ends the restore after the current step, and puts the former data back. */
  readonly signal: AbortSignal;
}

/** A cluster writes less than this on average, and the revision still fits a JavaScript number. */
const MOST_REVISIONS_PER_MS = 10;

/**
 * Returns a revision that no client has seen. A fixed step from the backup's revision would repeat
 * the revisions after an earlier restore, which a lost cluster can no longer tell.
 */
const unseenRevision = (now: Date): number => now.getTime() * MOST_REVISIONS_PER_MS;

const WITHOUT_AUTHENTICATION = "the backup is from before the authentication, which stays on";
const NOTES: Readonly<Record<string, string>> = {
  copied: `${WITHOUT_AUTHENTICATION}. The users keep their roles; a user that the backup lacks needs a new password`,
  missing: `${WITHOUT_AUTHENTICATION}. No member could tell your users, so add them again with etcdctl`,
};

/** Makes a cluster of one from the backup, beside the running member, and verifies its keys. */
export async function prepare(host: EtcdHost, request: Preparation, runId: string): Promise<void> {
  const { members, backup, networks, locksV2, access, progress, signal } = request;
  progress.report(`sending the backup to ${host.name}, and starting a scratch member from it`);
  const { FILES, input } = sending(backup.parts, progress);
  const variables = {
    FILES,
    RUN: runId,
    REVISION: members[0]?.movesRevision ? String(unseenRevision(new Date())) : "",
    LOCKS_V2: locksV2 ? "yes" : "no",
    AUTHENTICATION: authenticates(members) ? "on" : "off",
    USERS: await presentUsers(request),
    ACCESS: access,
    ...(await storeVariable(networks)),
  };
  const call = { script, verb: "prepare", variables, bytes: backup.unpackedBytes, signal, input };
  const facts = await etcdStream(host, call, async (output) => {
    await factsUntil(output, "keys", progress.show);
    progress.show("comparing the scratch member's keys with the backup");
    for await (const [found, saved] of pairsOf(listedKeys(output, host.name), backup.keys())) {
      if (isSameEntry(found, saved)) continue;
      const key = readableKey((found ?? saved) as EtcdKey);
      throw new LabError(`${host.name} started, but the key ${key} differs from the backup`);
    }
    return factsUntil(output, "prepared");
  });
  const note = NOTES[facts.get("users") ?? ""];
  if (note) progress.report(note);
}

/** Returns the variable USERS of restore.sh. */
async function presentUsers({ hosts, members }: Preparation): Promise<string> {
  const source = hosts.find((_, index) => members[index]?.healthy);
  if (!source || !authenticates(members)) return "";
  const facts = await etcdScript(source, { script, verb: "users" });
  return facts.all("change").join("\n");
}
