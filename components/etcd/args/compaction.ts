// A compaction is a time such as `30m`, for which etcd keeps old revisions, or the word `off`.

export const NO_COMPACTION = "off";
export const COMPACTION_OF_NEW_CLUSTER = "1h";

const UNIT_SEC: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600 };

/** A number needs its unit, because etcd would take the number alone for hours. */
export const compactionProblem = (compaction: string): string | undefined =>
  compaction === NO_COMPACTION || /^[1-9]\d{0,5}[smh]$/.test(compaction)
    ? undefined
    : `expected a time such as 90s, 30m or 72h, or off, for the compaction, got ${JSON.stringify(compaction)}`;

const secondsOf = (compaction: string): number =>
  Number.parseInt(compaction, 10) * (UNIT_SEC[compaction.slice(-1)] ?? 0);

/** Returns the compaction that keeps more history, or the first if both keep the same. */
export function longerCompaction(first: string, second: string): string {
  if (first === NO_COMPACTION || second === NO_COMPACTION) return NO_COMPACTION;
  return secondsOf(second) > secondsOf(first) ? second : first;
}

export const compactionFlags = (compaction: string): Record<string, string> =>
  compaction === NO_COMPACTION
    ? {}
    : { "auto-compaction-mode": "periodic", "auto-compaction-retention": compaction };

export const compactionFlagIn = (flags: Readonly<Record<string, string>>): string | undefined =>
  Object.keys(flags).find((flag) => flag.startsWith("auto-compaction-"));

/** etcd's quota unless `quota-backend-bytes` sets another. A negative quota is no limit. */
const DEFAULT_QUOTA_BYTES = 2 ** 31;

/** Returns the question for a cluster that never compacts, once its database has half of its quota. */
export function unboundedHistoryProblem(
  databaseBytes: number,
  flags: Readonly<Record<string, string>>,
): string | undefined {
  const quota = Number(flags["quota-backend-bytes"]) || DEFAULT_QUOTA_BYTES;
  if (quota < 0 || databaseBytes < quota / 2) return undefined;
  return (
    `the database has ${Math.floor((100 * databaseBytes) / quota)} % of its quota, and keeps every old revision. At 100 %, etcd refuses writes.\n` +
    `Fix: set compaction to the time for which old revisions are needed, such as "${COMPACTION_OF_NEW_CLUSTER}", or to "${NO_COMPACTION}" to keep them all`
  );
}
