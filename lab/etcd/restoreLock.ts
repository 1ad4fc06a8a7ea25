import { PassThrough } from "node:stream";
import { type EtcdHost, etcdStream, factsUntil } from "../hosts/etcd/script.ts";
import { LARGEST_DATABASE, RESTORE_SCRIPT } from "./inspect.ts";

/** A host frees its lock after a minute without a heartbeat, and at once if this process ends. */
const HEARTBEAT_MS = 5_000;

type Release = () => Promise<void>;

/** Runs `work` while the restore `runId` holds the lock of every member. Throws if a lock is taken. */
export async function withRestoreLocks(
  hosts: readonly EtcdHost[],
  runId: string,
  work: () => Promise<void>,
): Promise<void> {
  const releases: Release[] = [];
  try {
    // Of two restores that lock in the same order, one gets all locks.
    for (const host of hosts) releases.push(await lock(host, runId));
    await work();
  } finally {
    await Promise.all(releases.map((release) => release()));
  }
}

/** A lost connection is no error here, because each verb checks that no other restore has taken over. */
function lock(host: EtcdHost, runId: string): Promise<Release> {
  const input = new PassThrough();
  const ending = new AbortController();
  const heartbeat = setInterval(() => input.write("."), HEARTBEAT_MS);
  const call = {
    script: RESTORE_SCRIPT,
    verb: "hold",
    variables: { RUN: runId },
    bytes: LARGEST_DATABASE,
    input,
    signal: ending.signal,
  };
  return new Promise((resolve, reject) => {
    const release: Release = async () => {
      clearInterval(heartbeat);
      input.end();
      const impatience = setTimeout(() => ending.abort(), HEARTBEAT_MS);
      await held;
      clearTimeout(impatience);
    };
    const held: Promise<void> = etcdStream(host, call, async (output) => {
      await factsUntil(output, "held");
      resolve(release);
    })
      .catch(reject)
      .finally(() => clearInterval(heartbeat));
  });
}
