import { readFileSync, writeFileSync } from "node:fs";
import { gunzipSync, gzipSync } from "node:zlib";

/**
 * A recording of the files that a release wrote for an environment. The SSH keys in the recorded
 * state belong to practice nodes that were destroyed after the recording.
 */
export interface Stored {
  readonly environment: string;
  readonly passphrase: string;
  /** The content of the environment's settings file. */
  readonly settings: string;
  /** The output of `pulumi stack export`. */
  readonly state: string;
  /**
   * The files of the environment's Compose project, keyed by path. Undefined for a release without
   * the lab `app`.
   */
  readonly application?: Readonly<Record<string, string | object>>;
}

/** The path of the Compose file in the recorded settings. */
export const STORED_COMPOSE_FILE = "../shop/compose.yaml";

const fileOf = (commit: string): URL => new URL(`states/${commit}.json.gz`, import.meta.url);

export const readStored = (commit: string): Stored =>
  JSON.parse(gunzipSync(readFileSync(fileOf(commit))).toString());

export const writeStored = (commit: string, stored: Stored): void =>
  writeFileSync(fileOf(commit), gzipSync(JSON.stringify(stored), { level: 9 }));
