import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { availableParallelism } from "node:os";
import { UserError } from "../../internal/util/userError.ts";
import { isOlder } from "../../internal/util/versions.ts";

/** The command that starts Compose: a program and its first arguments, such as `docker compose`. */
export type ComposeCommand = readonly string[];

/** An error in a Compose project. The error's message is written for the user. */
export class ComposeError extends UserError {}

const TIMEOUT_SEC = 60;
const MAX_OUTPUT_MIB = 64;
const MAX_MEMORY_GIB = 1;
/** Linux counts the stacks of Compose's threads as memory, and Go may start a thread for each core. */
const STACK_MIB = 8;

/** Older versions cannot print a path as the file has it, and some take only one `--env-file`. */
export const OLDEST_COMPOSE = "2.18.1";

export const HOW_TO_GET_COMPOSE =
  `Docker Compose ${OLDEST_COMPOSE} or newer is needed to read the Compose file, and was not found. ` +
  "Install the package docker-compose-plugin " +
  "of Docker, or put the program docker-compose of " +
  "https://github.com/docker/compose/releases on PATH";

/**
 * Returns the first installed Compose that is recent enough, or undefined if none is found. Tries
 * Docker's plugin, then `docker-compose` on PATH, then the programs in `others`.
 */
export function findCompose(others: readonly string[] = []): ComposeCommand | undefined {
  const candidates = [
    ["docker", "compose"],
    ["docker-compose"],
    ...others.map((program) => [program]),
  ];
  return candidates.find(isRecentCompose);
}

/**
 * A version that is not a number passes, because some recent builds, such as conda-forge's, print no
 * version number.
 */
function isRecentCompose([program = "", ...words]: ComposeCommand): boolean {
  const options = { encoding: "utf8", timeout: 1000 * TIMEOUT_SEC } as const;
  const { status, stdout } = spawnSync(program, [...words, "version", "--short"], options);
  if (status !== 0 || !/^\S+$/.test(stdout.trim())) return false;
  const version = /^v?(\d+\.[\d.]+)/.exec(stdout)?.[1];
  return version === undefined || !isOlder(version, OLDEST_COMPOSE);
}

export interface ComposeCall {
  readonly command: ComposeCommand;
  /** The Compose options that come before the subcommand `config`. */
  readonly options: readonly string[];
  /** The options of the subcommand `config`. */
  readonly configOptions?: readonly string[];
  /** The Compose project's folder, in which Compose runs. */
  readonly folder: string;
  /** Environment variables for Compose, in addition to the environment of this process. */
  readonly variables?: Readonly<Record<string, string>>;
  /**
   * The text of an extra Compose file, which Compose reads from standard input after all other
   * files.
   */
  readonly override?: string;
}

export interface ComposeOutput {
  readonly json: string;
  readonly warnings: readonly string[];
}

/**
 * Runs `compose config`, which needs no engine. Throws Compose's own message if Compose refuses the
 * files.
 */
export function composeConfig({
  command,
  options,
  configOptions = [],
  folder,
  variables,
  override,
}: ComposeCall): ComposeOutput {
  // A Compose file may use $PWD and expect the project's folder, where a user would run Compose.
  const env = { ...process.env, PWD: folder, ...variables };
  const [program = "", ...words] = [...memoryLimiter(env), ...command];
  const lastFile = override === undefined ? [] : ["--file", "-"];
  const result = spawnSync(
    program,
    [...words, ...options, ...lastFile, "config", ...configOptions, "--format", "json"],
    {
      cwd: folder,
      env,
      input: override ?? "",
      encoding: "utf8",
      timeout: 1000 * TIMEOUT_SEC,
      killSignal: "SIGKILL",
      maxBuffer: MAX_OUTPUT_MIB * 2 ** 20,
    },
  );
  if (result.error) throw new ComposeError(`Compose ${whyAborted(result.error)}`);
  const crash = whyCrashed(result);
  if (crash) throw new ComposeError(`Compose ${crash}`);
  const messages = result.stderr.split("\n").map(messageIn).filter(Boolean);
  if (result.status !== 0)
    throw new ComposeError(`Compose cannot read the project:\n${messages.join("\n")}`);
  // `compose config` prints a valid Compose file, in which a literal dollar sign is escaped as
  // `$$`. Undo that escaping.
  return { json: result.stdout.replaceAll("$$", () => "$"), warnings: [...new Set(messages)] };
}

/**
 * Runs `compose config` with options that not every Compose version or project allows. Returns the
 * parsed output, or undefined if Compose fails.
 */
export function composeConfigOrUndefined<T>(
  call: ComposeCall,
  parse: (json: string) => T,
): T | undefined {
  try {
    return parse(composeConfig(call).json);
  } catch (error) {
    if (error instanceof ComposeError || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/**
 * Returns the words that start a program with limited memory, because a few nested aliases or
 * variables make Compose take all memory. Returns no words on a system without prlimit(1), such as
 * macOS. A shell's `ulimit` is no substitute, because a shell changes the variables that it passes on.
 */
function memoryLimiter(env: NodeJS.ProcessEnv): string[] {
  const bytes = MAX_MEMORY_GIB * 2 ** 30 + availableParallelism() * STACK_MIB * 2 ** 20;
  const options = [`--data=${bytes}:`, "--"];
  const { status } = spawnSync("prlimit", [...options, "true"], { env });
  return status === 0 ? ["prlimit", ...options] : [];
}

const MEMORY_ADVICE =
  "Look for YAML aliases that repeat other aliases, and for variables in env files that repeat other variables";

/** Returns a short cause if Compose has crashed, because Go then prints hundreds of lines. */
function whyCrashed({ status, signal, stderr }: SpawnSyncReturns<string>): string | undefined {
  if (signal) return `was ended by ${signal}, perhaps for lack of memory. ${MEMORY_ADVICE}`;
  if (status === 0 || !/^(goroutine \d+ .*|runtime stack):$/m.test(stderr)) return undefined;
  if (/out of memory|cannot allocate memory|pthread_create failed/.test(stderr))
    return `ran out of memory, of which it may use ${MAX_MEMORY_GIB} GiB. ${MEMORY_ADVICE}`;
  const [cause = ""] = /^(panic|fatal error|SIG\w+): .*/m.exec(stderr) ?? [];
  return `crashed while reading the project: ${messageIn(cause)}`;
}

function whyAborted({ code, message }: NodeJS.ErrnoException): string {
  if (code === "ETIMEDOUT") return `did not finish reading the project within ${TIMEOUT_SEC} s`;
  if (code === "ENOBUFS") return `printed more than ${MAX_OUTPUT_MIB} MiB for the project`;
  return `cannot be run: ${message}`;
}

/**
 * Returns a line of Compose's standard error without the time and the level that Compose's logger
 * adds.
 */
function messageIn(line: string): string {
  const logged = /^time="[^"]*" level=\w+ msg="(.*)"$/.exec(line)?.[1];
  const message = logged?.replaceAll(/\\(["\\])/g, "$1") ?? line;
  return message.replaceAll(/\p{Cc}/gu, "").trim();
}
