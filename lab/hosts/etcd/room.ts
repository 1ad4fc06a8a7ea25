import { type Finding, problem } from "../../../components/lib/util/finding.ts";
import { type Shell, sh } from "../../../components/lib/util/shell.ts";
import { type Facts, readFacts } from "../../../components/shell/facts.ts";
import { remountAdvice } from "../remount.ts";
import type { HostSession } from "../session.ts";
import { etcdScriptText } from "./script.ts";

export const ETCD_STORAGE_SCRIPT = new URL("room.sh", import.meta.url);

/**
 * Disk space, alarms and data health of an etcd member, which show whether the member can write.
 */
export interface EtcdStorage {
  readonly folder: string;
  /** Free bytes on the file system that holds the member's data, or undefined if unknown. */
  readonly free: number | undefined;
  /** The condition of the member's data, as components/etcd-cluster/data.sh prints it. */
  readonly data: string;
  /**
   * etcd's log message about lost or corrupt data, if the member does not respond. Otherwise empty.
   */
  readonly complaint: string;
  /**
   * The alarms raised by any member of the cluster, such as NOSPACE, or undefined if the alarms
   * cannot be read.
   */
  readonly alarms: readonly string[] | undefined;
  /**
   * The size of the member's v3 database and the database's quota, in bytes. Both are 0 if the
   * member does not respond.
   */
  readonly database: number;
  readonly quota: number;
  /**
   * The number of distinct hashes that the members report for their v3 keys at the same revision.
   * More than 1 means that the members' data has diverged.
   */
  readonly hashes: number;
}

/**
 * The minimum free disk space for etcd, in bytes. Each write-ahead log file takes 64 MB, and etcd
 * preallocates the next file.
 */
const LEAST_FREE = 128e6;
/**
 * The fraction of etcd's database quota above which a problem is reported. At the full quota, etcd
 * refuses writes and raises an alarm that stays on until it is cleared.
 */
const MOST_USED = 0.9;

/**
 * Reads the disk space, alarms and data health of an etcd member. Returns undefined if the member's
 * host does not respond.
 */
export async function readEtcdStorage(
  session: HostSession,
  name: string,
  clientUrls: readonly string[],
): Promise<EtcdStorage | undefined> {
  const text = await session.runOrUndefined([
    "sh",
    "-c",
    etcdScriptText(ETCD_STORAGE_SCRIPT, "room", { NAME: name, URLS: clientUrls.join(",") }),
  ]);
  return text === undefined ? undefined : parseEtcdStorage(readFacts(text));
}

export function parseEtcdStorage({ get, all }: Facts): EtcdStorage {
  const free = get("free");
  return {
    folder: get("folder") ?? "",
    free: free ? Number(free) : undefined,
    data: get("data") ?? "unknown",
    complaint: get("complaint") ?? "",
    alarms: get("alarms")?.split(" ").filter(Boolean),
    database: Number(get("database") ?? 0),
    quota: Number(get("quota") ?? 0),
    hashes: new Set(all("hash").map((line) => line.split(", ")[1])).size,
  };
}

export const megabytes = (bytes: number): string => `${Math.floor(bytes / 1e6)} MB`;

/** Reports data that etcd cannot use, although the data may be whole. */
function unusableDataFinding(folder: string, condition: string): Finding | undefined {
  const data = `${folder}/data`;
  const found = (what: string, fix: Shell, caution?: string): Finding =>
    problem("etcd-data", what, { fix, caution });
  const [kind, ...words] = condition.split(" ");
  switch (kind) {
    case "foreign": {
      const [uid, ...path] = words;
      const owner = uid === "0" ? "root" : `the user ${uid}`;
      const inside = `${folder}/.`;
      return found(
        `etcd's user may not use ${path.join(" ")}, which belongs to ${owner}`,
        sh`chown -R --reference=${inside} ${inside} && chmod -R u+rwX ${inside}`,
      );
    }
    case "unmounted":
      return found(
        `the data may be on the disk of ${words.join(" ")}, which is not mounted`,
        sh`mount --all`,
        "this mounts every disk that /etc/fstab lists, except those with the option noauto",
      );
    case "unreadable":
      return found(`${data} cannot be read`, sh`dmesg shows the cause`);
    case "read-only":
      return problem("etcd-data", `${data} is on a read-only file system`, remountAdvice(data));
    case "incomplete":
      return found(
        `${data} lacks the write-ahead log or the database`,
        sh`finish the copy of the data`,
        `if no complete copy exists, move ${data} away, and the data counts as lost`,
      );
    default:
      return undefined;
  }
}

/**
 * Returns the problems that stop an etcd member from writing. Each finding's id names the repair,
 * such as `etcd-compact`.
 */
export function etcdStorageProblems({
  folder,
  free,
  data,
  complaint,
  alarms = [],
  database,
  quota,
  hashes,
}: EtcdStorage): Finding[] {
  const problems: Finding[] = [];
  if (free !== undefined && free < LEAST_FREE) {
    problems.push(
      problem(
        "etcd-free",
        `${megabytes(free)} free in ${folder}, and etcd needs ${megabytes(LEAST_FREE)}`,
      ),
    );
  }
  const unusable = unusableDataFinding(folder, data);
  if (unusable) {
    problems.push(unusable);
  } else if (data === "gone") {
    problems.push(
      problem(
        "etcd-replace",
        `there is no data in ${folder}: its disk is not mounted, or it was deleted`,
      ),
    );
  } else if (complaint !== "") {
    const what = `etcd does not work with the data in ${folder}, which is lost, corrupt or from another cluster (${complaint})`;
    problems.push(problem("etcd-replace", what));
  }
  if (alarms.includes("CORRUPT") || hashes > 1) {
    const why =
      hashes > 1 ? "its members hold different v3 keys" : "a member found its data corrupt";
    problems.push(
      problem("etcd-restore", alarms.includes("CORRUPT") ? `alarm CORRUPT: ${why}` : why),
    );
  }
  const used = `the database has ${megabytes(database)} of its quota of ${megabytes(quota)}`;
  if (alarms.includes("NOSPACE")) {
    problems.push(problem("etcd-compact", `alarm NOSPACE: ${used}, and the v3 API refuses writes`));
  } else if (quota > 0 && database > MOST_USED * quota) {
    problems.push(problem("etcd-compact", used));
  }
  return problems;
}
