import { readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { sh } from "../../../components/internal/index.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import {
  backendFolder,
  contentProblem,
  filesIn,
  locksFolder,
} from "../../../toolchain/fileBackend.ts";
import { LabError } from "../../hosts/errors.ts";
import { describeLock, type PassedGate, passLockGate } from "../../recovery/lockGate.ts";
import type { Lock } from "../../recovery/locks.ts";
import { locksOf } from "../../recovery/stack.ts";

/** Throws if a run may hold the environment's lock. The result has only the stale locks. */
export async function passGateOf(
  environment: string,
  backend: string,
  env: NodeJS.ProcessEnv = {},
): Promise<PassedGate> {
  const folder = backendFolder(backend);
  const gate = await passLockGate({
    name: environment,
    backend,
    readLocks: async () =>
      folder
        ? readLocks(folder, environment)
        : locksOf(environment, backend, { cwd: PROJECT, env }),
  });
  const [lock] = gate.unproven;
  if (!lock) return gate;
  const removal = folder ? sh`rm ${lock.file}` : sh`npx pulumi cancel --yes --stack ${environment}`;
  throw new LabError(
    `environment ${environment}: ${describeLock(lock)}, which may still run (${lock.why}). ` +
      `Wait for that run. If you know that the run has ended: ${removal}`,
  );
}

/** The content of a Pulumi lock file (see pkg/backend/diy/lock.go in Pulumi's source). */
const Content = z.object({
  pid: z.int(),
  username: z.string(),
  hostname: z.string(),
  timestamp: z.coerce.date(),
});

/** Reads a stack's lock files from a file backend. Unlike `pulumi`, works with a damaged state. */
export function readLocks(backend: string, stack: string): Lock[] {
  const folder = locksFolder(backend, stack);
  return filesIn(folder)
    .filter((name) => name.endsWith(".json"))
    .flatMap((name) => readLock(join(folder, name)) ?? []);
}

function readLock(file: string): Lock | undefined {
  try {
    const {
      pid,
      username: user,
      hostname: host,
      timestamp,
    } = Content.parse(JSON.parse(readFileSync(file, "utf8")));
    return { file, since: timestamp, owner: { pid, user, host } };
  } catch (error) {
    const broken = statSync(file, { throwIfNoEntry: false });
    if (broken === undefined) return undefined;
    contentProblem(error);
    return { file, since: broken.mtime };
  }
}

export async function removeLock({ file }: Lock): Promise<void> {
  for (const each of [file, `${file}.attrs`]) rmSync(each, { force: true });
}
