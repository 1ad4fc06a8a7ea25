import { randomBytes, randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../components/lib/util/run.ts";

export const uniqueName = (prefix: string): string => `${prefix}-${randomBytes(4).toString("hex")}`;

/** A temporary folder, which is removed when this process exits. */
export function scratchFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "dockernet-"));
  if (folders.push(folder) === 1) process.on("exit", removeFolders);
  return folder;
}

const folders: string[] = [];

function removeFolders(): void {
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
}

/** What a test needs to stay out of the way of all others. */
export interface Workshop {
  /** Part of the names of everything that it creates. */
  readonly name: string;
  /** Outside the range from which environments take theirs. */
  readonly subnet: string;
  readonly work: string;
  /** A place for a key, in `work`. */
  readonly keyFile: string;
}

export function workshop(prefix = "test"): Workshop {
  const work = scratchFolder();
  const subnet = `10.${randomInt(64, 128)}.${randomInt(256)}.0/24`;
  return { name: uniqueName(prefix), subnet, work, keyFile: join(work, "keys", "id_ed25519") };
}

/** Ids of the containers, networks and volumes that have this in their names. */
export async function leftOf(name: string): Promise<string[]> {
  const lists = ["ps --all", "network ls", "volume ls"].map((list) =>
    run("docker", [...list.split(" "), "--quiet", "--filter", `name=${name}`]),
  );
  return (await Promise.all(lists)).filter((ids) => ids !== "");
}
