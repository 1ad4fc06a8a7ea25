import {
  type Facts,
  type Finding,
  problem,
  readFacts,
  type Shell,
  sh,
} from "../../../components/internal/index.ts";
import { remountAdvice } from "../remount.ts";
import type { HostSession } from "../session.ts";
import { type EtcdHost, etcdScriptText } from "./script.ts";

export const ETCD_STORAGE_SCRIPT = new URL("room.sh", import.meta.url);

/** The facts that room.sh prints about an etcd member and its cluster. */
export interface EtcdStorage {
  readonly folder: string;
  /** The condition of the member's data, as components/etcd/scripts/data.sh prints it. */
  readonly data: string;
  /** The problems and warnings in the verdict of components/etcd/scripts/health.sh. */
  readonly verdict: readonly Finding[];
  /** Why the verdict is incomplete; empty if the verdict is complete. */
  readonly unknown: readonly string[];
  /** The members that do not answer with a quorum. Each of them is a reason in `unknown` too. */
  readonly silent: readonly string[];
  /** The names of the members with the same data, largest group first; empty unless they differ. */
  readonly groups: readonly (readonly string[])[];
  readonly alarms: readonly string[];
}

/** Every member hashes its database in turn. */
const VERDICT_MS = 60_000;

type Peer = Pick<EtcdHost, "name" | "client">;

/** Returns the variable PEERS of room.sh. */
export const peersOf = (members: readonly Peer[]): string =>
  members.map(({ name, client }) => `${name} ${client}`).join("\n");

/** Returns undefined if the host of the member `name` does not respond. */
export async function readEtcdStorage(
  session: HostSession,
  name: string,
  members: readonly Peer[],
): Promise<EtcdStorage | undefined> {
  const PEERS = peersOf(members);
  const script = etcdScriptText(ETCD_STORAGE_SCRIPT, "room", { NAME: name, PEERS });
  const text = await session.run(["sh", "-c", script], VERDICT_MS).catch(() => undefined);
  return text === undefined ? undefined : parseEtcdStorage(readFacts(text));
}

export function parseEtcdStorage({ get, all }: Facts): EtcdStorage {
  const verdict = [...all("problem"), ...all("warning")].map((line) => {
    const [id = "", ...words] = line.split(" ");
    return problem(id, words.join(" "));
  });
  return {
    folder: get("folder") ?? "",
    data: get("data") ?? "unknown",
    verdict,
    unknown: all("unknown"),
    silent: all("silent"),
    groups: all("group").map((names) => names.split(", ")),
    alarms: all("alarm"),
  };
}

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
export function etcdStorageProblems({ folder, data, verdict }: EtcdStorage): Finding[] {
  const unusable = unusableDataFinding(folder, data);
  if (unusable) return [unusable, ...verdict];
  if (data !== "gone") return [...verdict];
  const what = `there is no data in ${folder}: its disk is not mounted, or it was deleted`;
  return [problem("etcd-replace", what), ...verdict];
}

/** True if a finding needs a person to choose the member whose data goes on. */
export const needsChoice = ({ id }: Finding): boolean =>
  id === "etcd-split" || id === "etcd-restore";

/** True if a restore is running or is not finished, so that nothing else may change the members. */
export const isRestoring = ({ id }: Finding): boolean => id === "etcd-restoring";
