import { type Facts, readFacts } from "../facts.ts";
import { type Finding, problem } from "../finding.ts";
import type { HostSession } from "../session.ts";
import { etcdText } from "./script.ts";

export const ROOM = new URL("room.sh", import.meta.url);

/** Facts that show whether a member can write. */
export interface EtcdRoom {
  readonly folder: string;
  /** Free bytes there; undefined if the folder is missing. */
  readonly free: number | undefined;
  /** Whether there is no data. */
  readonly gone: boolean;
  /** Log message about its data, of a member that does not answer; empty if there is none. */
  readonly complaint: string;
  /** Alarms of any member, such as NOSPACE; undefined if they cannot be read. */
  readonly alarms: readonly string[] | undefined;
  /** Size of the v3 database and its quota, in bytes; 0 if the member does not answer. */
  readonly database: number;
  readonly quota: number;
  /** Number of different hashes of the v3 keys among the members, at the same revision. */
  readonly hashes: number;
}

/**
 * Free bytes that etcd needs: its log files have 64 MB each, and it creates the next one in
 * advance.
 */
const LEAST_FREE = 128e6;
/** Share of the quota. At the quota etcd stops writing, and the alarm stays on. */
const MOST_USED = 0.9;

/** Reads the facts on a member's host; undefined if the host does not answer. */
export async function etcdRoom(
  session: HostSession,
  name: string,
  clientUrls: readonly string[],
): Promise<EtcdRoom | undefined> {
  const text = await session.runOrUndefined([
    "sh",
    "-c",
    etcdText(ROOM, "room", { NAME: name, URLS: clientUrls.join(",") }),
  ]);
  return text === undefined ? undefined : readRoom(readFacts(text));
}

export function readRoom({ get, all }: Facts): EtcdRoom {
  const free = get("free");
  return {
    folder: get("folder") ?? "",
    free: free ? Number(free) : undefined,
    gone: get("gone") === "yes",
    complaint: get("complaint") ?? "",
    alarms: get("alarms")?.split(" ").filter(Boolean),
    database: Number(get("database") ?? 0),
    quota: Number(get("quota") ?? 0),
    hashes: new Set(all("hash").map((line) => line.split(", ")[1])).size,
  };
}

export const megabytes = (bytes: number): string => `${Math.floor(bytes / 1e6)} MB`;

/** Returns the problems that keep a member from writing. Each id names the cure. */
export function roomProblems({
  folder,
  free,
  gone,
  complaint,
  alarms = [],
  database,
  quota,
  hashes,
}: EtcdRoom): Finding[] {
  const problems: Finding[] = [];
  if (free !== undefined && free < LEAST_FREE) {
    problems.push(
      problem(
        "etcd-free",
        `${megabytes(free)} free in ${folder}, and etcd needs ${megabytes(LEAST_FREE)}`,
      ),
    );
  }
  if (gone) {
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
