import {
  assignments,
  type Facts,
  readFacts,
  readScript,
  scriptOf,
} from "../../../components/internal/index.ts";
import { failWith, LabError } from "../errors.ts";
import type { HostSession } from "../session.ts";
import { type PrepareShell, type ScriptOutput, type Streaming, streamScript } from "../stream.ts";

/** An etcd member, and the ways to its host. */
export interface EtcdHost {
  readonly name: string;
  /** The member's URL for clients. */
  readonly client: string;
  /** The member's URL for the other members. */
  readonly peer: string;
  readonly session: Pick<HostSession, "run">;
  readonly prepareShell: PrepareShell;
}

/** A call of a script's function, which prints its results as `KEY VALUE` lines. */
export interface EtcdCall {
  readonly script: URL;
  readonly verb: string;
  readonly variables?: Readonly<Record<string, string>>;
  /** The size of the data that the call works on, with which its time limits grow. */
  readonly bytes?: number;
}

const SCRIPT_SEC = 300;
/** The slowest transfer that the time limit allows for, in bytes per second. */
const LEAST_RATE = 100_000;
/**
 * How many seconds a timed-out etcd script gets to exit before it is killed. The caller then waits
 * the same time again for the script's output.
 */
const GRACE_SEC = 30;

/** Reads the fact `quorum` of client.sh. Returns undefined if the member's host cannot tell. */
export function quorumIn({ get }: Facts): boolean | undefined {
  if (get("quorum") === "yes") return true;
  return get("quorum") === "no" ? false : undefined;
}

/** Returns shell code that sets the variables, includes an etcd script and calls `verb`. */
export const etcdScriptText = (
  script: URL,
  verb: string,
  variables: Readonly<Record<string, string>>,
): string => ["set -eu", assignments(variables), readScript(script), verb].join("\n");

function commandOf(name: string, { script, verb, variables, bytes = 0 }: EtcdCall) {
  const limitSec = SCRIPT_SEC + Math.ceil(bytes / LEAST_RATE);
  const SIZE_MB = String(Math.ceil(bytes / 1e6));
  const text = etcdScriptText(script, verb, { NAME: name, SIZE_MB, ...variables });
  return {
    command: ["timeout", "-k", String(GRACE_SEC), String(limitSec), "sh", "-s"],
    // A command that reads its standard input could consume the rest of the script. A shell parses
    // a whole subshell before running it.
    input: `(\n${text}\n) </dev/null`,
    timeoutMs: (limitSec + 2 * GRACE_SEC) * 1_000,
  };
}

/** Runs a call on a member's host. Throws a LabError if the script fails. */
export async function etcdScript(
  { name, session }: Pick<EtcdHost, "name" | "session">,
  call: EtcdCall,
): Promise<Facts> {
  const { command, input, timeoutMs } = commandOf(name, call);
  return readFacts(await session.run(command, timeoutMs, input).catch(failWith(`${name}: `)));
}

/** Like {@link etcdScript}, for a large output. The script gets `input` on the descriptor 3. */
export function etcdStream<T>(
  { name, prepareShell }: EtcdHost,
  call: EtcdCall & Omit<Streaming, "timeoutMs">,
  read: (output: ScriptOutput) => Promise<T>,
): Promise<T> {
  const { command, input, timeoutMs } = commandOf(name, call);
  const script = `exec 3<&0\n${scriptOf(command, input)}`;
  return streamScript(prepareShell, script, { ...call, timeoutMs }, read).catch((error) => {
    // An error with `syscall` comes from a file on this machine.
    if (error instanceof LabError || error.syscall) throw error;
    return failWith(`${name}: `)(error);
  });
}

/** Reads facts up to the line `mark`, and passes each fact `step` on at once. */
export async function factsUntil(
  output: ScriptOutput,
  mark: string,
  onStep?: (text: string) => void,
): Promise<Facts> {
  const lines: string[] = [];
  for (let line = await output.line(); line !== mark; line = await output.line()) {
    if (line.startsWith("step ")) onStep?.(line.slice("step ".length));
    else lines.push(line);
  }
  return readFacts(lines.join("\n"));
}
