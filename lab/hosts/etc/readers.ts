import { type Shell, sh } from "../../../components/internal/index.ts";
import type { Container } from "../containers.ts";
import { factsOn } from "../facts.ts";
import type { HostSession } from "../session.ts";
import type { EtcName } from "./read.ts";

// A diagnosis runs as root, and so misses the file modes and firewall rules that stop other users.

const SCRIPT = new URL("readers.sh", import.meta.url);

const ask = (session: HostSession, call: Shell) =>
  factsOn(session, { script: SCRIPT, call: String(call) });

export interface Denial {
  /** The file, or its folder if the user may not enter that folder. */
  readonly path: string;
  /** Undefined for the user of `docker exec`. */
  readonly uid: string | undefined;
}

/**
 * Returns what keeps a process of a running container from reading a file in /etc, if anything.
 * Returns `unknown` if the permissions cannot be tested.
 */
export async function denialOf(
  session: HostSession,
  { id, pid }: Container,
  name: EtcName,
): Promise<Denial | "unknown" | undefined> {
  const facts = await ask(session, sh`denied ${id} ${pid} ${name}`);
  const [path, uid] = facts?.get("denied")?.split(" ") ?? [];
  if (path !== undefined) return { path, uid };
  return !facts || facts.get("unasked") !== undefined ? "unknown" : undefined;
}

/**
 * Returns the options with which nsenter becomes the user of a container's service. A process of
 * root beside another user's process is mostly an init, or the master of the workers. Returns
 * undefined if the container's users cannot be read.
 */
export async function serviceUserOptions(
  session: HostSession,
  { id, pid }: Container,
): Promise<string[] | undefined> {
  const users = (await ask(session, sh`users ${id} ${pid}`))?.all("user") ?? [];
  if (users.length === 0) return undefined;
  const [, uid, gid] = users.flatMap((user) => /^([1-9]\d*) (\d+) /.exec(user) ?? []);
  return uid === undefined ? [] : [`--setuid=${uid}`, `--setgid=${gid}`];
}
