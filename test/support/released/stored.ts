import { readFileSync, writeFileSync } from "node:fs";
import { gunzipSync, gzipSync } from "node:zlib";

/**
 * What a release stored for an environment. Its keys belong to practice nodes that were destroyed
 * afterwards.
 */
export interface Stored {
  readonly environment: string;
  readonly passphrase: string;
  /** The text of its settings file. */
  readonly settings: string;
  /** The output of `pulumi stack export`. */
  readonly state: string;
}

const fileOf = (commit: string): URL => new URL(`states/${commit}.json.gz`, import.meta.url);

export const readStored = (commit: string): Stored =>
  JSON.parse(gunzipSync(readFileSync(fileOf(commit))).toString());

export const writeStored = (commit: string, stored: Stored): void =>
  writeFileSync(fileOf(commit), gzipSync(JSON.stringify(stored), { level: 9 }));
