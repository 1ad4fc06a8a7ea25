import { linkSync, mkdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import * as z from "zod";
import { errorTail } from "../../../components/internal/index.ts";
import { writeDurably } from "../../../toolchain/copies.ts";
import { CHECKOUT_DATA_FOLDER } from "../../../toolchain/environment.ts";
import { LabError } from "../../hosts/errors.ts";
import { parseJsonOrUndefined } from "../../hosts/readJson.ts";
import type { HostSession } from "../../hosts/session.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { hostsIn, recordedResources } from "./stackExport.ts";

/**
 * The record of a running drill, which is a fault injected for practice. The record contains the
 * whole undo script, so any later release can undo the drill.
 */
const Journal = z.object({
  drill: z.string(),
  symptom: z.string(),
  /** The id of the topology node at which the drill's symptom shows. */
  node: z.string(),
  /** The number of hints that the user has been shown for the drill so far. */
  hints: z.int(),
  on: z.string().optional(),
  undo: z.string(),
});
export type Journal = z.infer<typeof Journal>;

const SCRIPT_MS = 90_000;

const fileOf = (environment: string): string =>
  join(CHECKOUT_DATA_FOLDER, "drills", `${encodeURIComponent(environment)}.json`);

export function readJournal(environment: string): Journal | undefined {
  const file = fileOf(environment);
  if (!statSync(file, { throwIfNoEntry: false })) return undefined;
  const { data } = Journal.safeParse(parseJsonOrUndefined(readFileSync(file, "utf8")));
  if (!data)
    throw new LabError(`${file} is damaged; remove it, then run npx lab recover ${environment}`);
  return data;
}

export const updateJournal = (
  environment: string,
  journal: Journal,
  file = fileOf(environment),
): void => writeDurably(file, Buffer.from(JSON.stringify(journal)));

/**
 * Creates the journal file of a new drill. The file is created atomically with a hard link, so if
 * two drills start at the same time, the second drill is refused.
 */
export function beginJournal(environment: string, journal: Journal): void {
  const file = fileOf(environment);
  const draft = `${file}.new-${process.pid}`;
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  updateJournal(environment, journal, draft);
  try {
    linkSync(draft, file);
  } catch (error) {
    refuseRunning(environment);
    throw error;
  } finally {
    rmSync(draft);
  }
}

export function refuseRunning(environment: string): void {
  const running = readJournal(environment);
  if (running)
    throw new LabError(
      `the drill ${running.drill} is running; end it: npx lab drill ${environment} --stop`,
    );
}

/**
 * Runs a drill's script on a host while holding a lock. If `lab drill` is killed while a script is
 * still injecting the fault, the lock makes the undo script wait until that script has finished.
 */
export const runLocked = (session: HostSession, script: string): Promise<string> =>
  session.run(["flock", "/run", "sh", "-eus"], SCRIPT_MS, `(\n${script}\n) </dev/null >/dev/null`);

/**
 * Undoes the running drill, and returns the drill's name. If the undo fails, the journal file is
 * kept so that the user can retry.
 */
export async function undoDrill(environment: string): Promise<string | undefined> {
  const journal = readJournal(environment);
  if (!journal) return undefined;
  const { drill, on, undo } = journal;
  const hosts = on === undefined ? {} : hostsIn(await recordedResources({ stack: environment }));
  const failed = (why: string) =>
    new LabError(
      `the drill ${drill} could not be undone on ${on ?? "this host"}: ${why}; ` +
        `try again, or abandon the drill by removing ${fileOf(environment)}`,
    );
  if (on !== undefined && !(on in hosts)) throw failed("the state has no such host");
  await runLocked(hostSessions(hosts)(on), undo).catch((error) => {
    throw failed(errorTail(error, 1));
  });
  rmSync(fileOf(environment), { force: true });
  return drill;
}

/**
 * Undoes a running drill before an update or a destroy. A failed undo is only a warning, because
 * the drill's host may be down, and the update may be the way to bring the host back.
 */
export const endDrill = (environment: string): Promise<void> =>
  undoDrill(environment).then(
    (drill) => void (drill && console.error(`The drill ${drill} is undone.`)),
    (error: Error) => console.error(`warning: ${error.message}`),
  );
