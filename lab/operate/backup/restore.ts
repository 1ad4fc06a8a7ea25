import { counted, type Facts } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { keysWithOtherValueOrIndex, readableKey, readKeys } from "../../hosts/etcd/keys.ts";
import { etcdScript, keysIn } from "../../hosts/etcd/script.ts";
import { engineKeys } from "../../hosts/etcd.ts";
import type { Member } from "../../verify/findings/host.ts";
import type { Backup } from "./backupFile.ts";
import type { MemberInspection } from "./restorePlan.ts";

const SCRIPT = new URL("restore.sh", import.meta.url);

export type RestoreTarget = Pick<Member, "name" | "peer" | "session">;

/**
 * The number of base64 characters in each uploaded part of an etcd backup. Each part is embedded in
 * a shell script, and the host's shell holds a whole script in memory, so the backup is split.
 */
const PART_LENGTH = 2 ** 23;

const runVerb = (
  target: RestoreTarget,
  verb: string,
  variables: Readonly<Record<string, string>> = {},
): Promise<Facts> => etcdScript(target, SCRIPT, verb, { NAME: target.name, ...variables });

/** Inspects an etcd member before a restore, without changing anything. */
export async function inspectRestoreTarget(target: RestoreTarget): Promise<MemberInspection> {
  const { get } = await runVerb(target, "look");
  const written = get("written");
  return {
    name: target.name,
    peer: target.peer,
    version: get("version") ?? "",
    token: get("token") ?? "",
    free: Number(get("free") ?? 0),
    written: written === undefined ? undefined : new Date(Number(written) * 1_000),
    complaint: get("complaint") ?? "",
    running: get("running") === "yes",
    healthy: get("healthy") === "yes",
    keys: readKeys(get("own.v2"), get("own.v3")),
  };
}

/**
 * Where a restored cluster gets the Docker engines' network keys from: from a running etcd member,
 * from the backup, or from nowhere, which leaves the cluster without networks.
 */
export type NetworkSource = RestoreTarget | "backup" | "none";

/**
 * Restores a backup on all etcd members. If a step fails, puts the previous data back and throws a
 * LabError.
 */
export async function restore(
  targets: readonly RestoreTarget[],
  { keys, data }: Pick<Backup, "keys" | "data">,
  networks: NetworkSource,
  report: (line: string) => void,
): Promise<void> {
  const [first, ...others] = targets;
  if (!first) return;
  const STAMP = new Date().toISOString().replace(/\.\d+/, "").replaceAll(":", "-");
  report(`sending the backup to ${first.name}`);
  await send(first, data, STAMP);
  // STORE passes restore.sh the etcd keys that replace the Docker networks in the backup. If STORE
  // stays undefined, the backup's networks are kept.
  let STORE: string | undefined;
  if (networks === "none") STORE = "";
  else if (networks !== "backup") STORE = await engineKeys(networks.session);
  if (typeof networks === "object" && STORE === undefined)
    throw new LabError(`etcd on ${networks.name} did not list the engines' networks; try again`);
  const halted: RestoreTarget[] = [];
  try {
    for (const target of targets) {
      // Add the etcd member to the rollback list before stopping it, because the member may stop
      // even if the SSH response is lost.
      halted.push(target);
      const aside = (await runVerb(target, "halt", { STAMP })).get("aside");
      report(
        `stopped ${target.name}${aside ? `; its data is in ${aside}` : ", which has no data"}`,
      );
    }
    const restored = await runVerb(first, "first", {
      STAMP,
      ...(STORE !== undefined && { STORE }),
    });
    const found = keysIn(restored, "restored", first.name);
    const [missing] = [
      ...keysWithOtherValueOrIndex(keys, found),
      ...keysWithOtherValueOrIndex(found, keys),
    ];
    if (missing)
      throw new LabError(
        `${first.name} started, but the key ${readableKey(missing)} differs from the backup`,
      );
    report(`${first.name} runs from the backup, with its ${counted(keys.length, "key")}`);
    for (const target of others) {
      const added = await runVerb(first, "add", { JOINER: target.name, PEER: target.peer });
      const INITIAL = added.get("initial") ?? "";
      await runVerb(target, "join", { STAMP, INITIAL });
      report(`${target.name} has joined`);
    }
    for (const target of targets) await runVerb(target, "finish");
  } catch (error) {
    const left = await putBack(halted, STAMP, report);
    const outcome =
      left.length === 0
        ? "the old data was put back"
        : `the data of ${left.join(", ")} may still be set aside, in data.before-${STAMP}`;
    throw new LabError(`the restore failed, and ${outcome}: ${(error as Error).message}`);
  }
  await runVerb(first, "drop", { STAMP });
}

async function send(target: RestoreTarget, data: Buffer, STAMP: string): Promise<void> {
  const text = data.toString("base64");
  try {
    for (let at = 0; at < text.length; at += PART_LENGTH) {
      await runVerb(target, "part", { STAMP, PART: text.slice(at, at + PART_LENGTH) });
    }
  } catch (error) {
    await runVerb(target, "drop", { STAMP }).catch(() => undefined);
    throw error;
  }
}

/**
 * Puts the previous data back on the halted etcd members after a failed restore. Returns the names
 * of the members whose data could not be put back.
 */
async function putBack(
  halted: readonly RestoreTarget[],
  STAMP: string,
  report: (line: string) => void,
): Promise<string[]> {
  const left: string[] = [];
  for (const target of halted) {
    await runVerb(target, "put_back", { STAMP }).catch((error) => {
      report(`${target.name} could not be put back: ${error.message}`);
      left.push(target.name);
    });
  }
  return left;
}
