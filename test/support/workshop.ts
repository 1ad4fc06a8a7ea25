import { randomBytes, randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../components/internal/util/run.ts";

export const uniqueName = (prefix: string): string => `${prefix}-${randomBytes(4).toString("hex")}`;

/** Creates a temporary folder, which is removed when this process exits. */
export function scratchFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "dockernet-"));
  if (folders.push(folder) === 1) process.on("exit", removeFolders);
  return folder;
}

const folders: string[] = [];

function removeFolders(): void {
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
}

/**
 * A unique name, a random subnet and a temporary folder, which keep one test from colliding with
 * other tests.
 */
export interface Workshop {
  /** A unique name, which the test includes in the name of every object that the test creates. */
  readonly name: string;
  /** A random /24 subnet outside the range from which environments take their default subnets. */
  readonly subnet: string;
  readonly work: string;
  /** A path inside the folder `work` at which the test can create an SSH key. */
  readonly keyFile: string;
}

export function workshop(prefix = "test"): Workshop {
  const work = scratchFolder();
  const subnet = `10.${randomInt(64, 128)}.${randomInt(256)}.0/24`;
  return { name: uniqueName(prefix), subnet, work, keyFile: join(work, "keys", "id_ed25519") };
}

/** Returns the ids of the containers, networks and volumes whose names contain `name`. */
export async function objectsNamedLike(name: string): Promise<string[]> {
  const lists = ["ps --all", "network ls", "volume ls"].map((list) =>
    run("docker", [...list.split(" "), "--quiet", "--filter", `name=${name}`]),
  );
  return (await Promise.all(lists)).filter((ids) => ids !== "");
}
