import { readFileSync, writeFileSync } from "node:fs";
import { gunzipSync, gzipSync } from "node:zlib";

/**
 * A recording of the files that a release wrote for an environment. The SSH keys in the recorded
 * state belong to test hosts that were destroyed after the recording.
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
   * the lab `app`. For a project from `template-hosts`, these files include the Pulumi program.
   */
  readonly application?: Readonly<Record<string, string | object>>;
}

/** The path of the Compose file in the recorded settings. */
export const STORED_COMPOSE_FILE = "../shop/compose.yaml";

/** The name of a release's recording of `template-hosts`. The labs' recording is named `commit`. */
export const templateRecording = (commit: string): string => `${commit}-template-hosts`;

/** The name of a release's recording of a program that creates its own VMs (vms/program.ts). */
export const vmsRecording = (commit: string): string => `${commit}-vms`;

const fileOf = (name: string): URL => new URL(`states/${name}.json.gz`, import.meta.url);

export const readStored = (name: string): Stored =>
  JSON.parse(gunzipSync(readFileSync(fileOf(name))).toString());

export const writeStored = (name: string, stored: Stored): void =>
  writeFileSync(fileOf(name), gzipSync(JSON.stringify(stored), { level: 9 }));
