import * as z from "zod";

// A backup is a tar archive of these files.

/** The v3 keys, as `etcdctl snapshot restore` reads them. */
export const SNAPSHOT = "snapshot.db.gz";
/**
 * The folder that `etcdctl backup` writes, with the v2 keys; only for a cluster with the v2 API.
 * In format 1 the folder has a database too. In format 2 the snapshot is that database.
 */
export const DATA = "data.tgz";
/** The keys that do not expire, with the hashes of their values: one JSON object in each line. */
export const KEY_LINES = "keys.jsonl";
/** In format 1, the same keys as one JSON array. */
export const KEY_ARRAY = "keys.json";
export const MANIFEST = "manifest.json";

const Sum = z.strictObject({ bytes: z.int(), sha256: z.string().regex(/^[0-9a-f]{64}$/) });
export type Sum = z.infer<typeof Sum>;

const About = z.strictObject({
  /** A lab's environment, or `PROJECT/STACK/CLUSTER` of another program. */
  environment: z.string(),
  time: z.iso.datetime(),
  /** The version of etcd that the backup was taken from. */
  etcd: z.string(),
  /** The token (`--initial-cluster-token`) of the etcd cluster that was backed up. */
  token: z.string(),
  /** The name of the etcd member whose data was copied. */
  source: z.string(),
  /** The peer URL of each etcd member, by member name. */
  members: z.record(z.string(), z.string()),
  /** Why the copied member may not have had the cluster's data. */
  doubt: z.string().optional(),
  /** The number of keys of each API, and one hash over all keys. */
  keys: z.strictObject({ v2: z.int(), v3: z.int(), sha256: z.string() }),
});
export type About = z.infer<typeof About>;

export const Manifest = z.discriminatedUnion("format", [
  About.extend({
    format: z.literal(1),
    files: z.strictObject({ [DATA]: Sum, [SNAPSHOT]: Sum, [KEY_ARRAY]: Sum }),
  }),
  About.extend({
    format: z.literal(2),
    files: z.strictObject({ [DATA]: Sum.optional(), [SNAPSHOT]: Sum, [KEY_LINES]: Sum }),
  }),
]);
export type Manifest = z.infer<typeof Manifest>;
