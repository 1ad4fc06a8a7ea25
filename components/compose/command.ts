import { spawnSync } from "node:child_process";
import { UserError } from "../lib/util/userError.ts";

/** A program and its first arguments. */
export type ComposeCommand = readonly string[];

/** What is wrong with a Compose project, in a message for the user. */
export class ComposeError extends UserError {}

const TIMEOUT_SEC = 60;
const MOST_OUTPUT_MIB = 64;

export const HOW_TO_GET_COMPOSE =
  "Docker Compose 2 or newer is needed to read the Compose file, and was not found. Install the package docker-compose-plugin " +
  "of Docker, or put the program docker-compose of https://github.com/docker/compose/releases on PATH";

/**
 * The first Compose of version 2 or newer: Docker's plugin, the program on PATH, or one of
 * `others`.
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
 * Compose 1 has no `config --format json`. Some builds of later versions print no number, such as
 * conda-forge's.
 */
function isRecentCompose([program = "", ...words]: ComposeCommand): boolean {
  const options = { encoding: "utf8", timeout: 1000 * TIMEOUT_SEC } as const;
  const { status, stdout } = spawnSync(program, [...words, "version", "--short"], options);
  return status === 0 && /^\S+$/.test(stdout.trim()) && !/^v?[01]\./.test(stdout);
}

export interface ComposeCall {
  readonly command: ComposeCommand;
  /** The options before the verb `config`. */
  readonly options: readonly string[];
  /** The project's folder. */
  readonly folder: string;
  /** Variables in addition to those of this process. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The text of a last Compose file. */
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
  folder,
  variables,
  override,
}: ComposeCall): ComposeOutput {
  const [program = "", ...words] = command;
  const lastFile = override === undefined ? [] : ["--file", "-"];
  const result = spawnSync(
    program,
    [...words, ...options, ...lastFile, "config", "--format", "json"],
    {
      // A file may use $PWD, and expects the folder in which its user runs Compose.
      cwd: folder,
      env: { ...process.env, PWD: folder, ...variables },
      input: override ?? "",
      encoding: "utf8",
      timeout: 1000 * TIMEOUT_SEC,
      killSignal: "SIGKILL",
      maxBuffer: MOST_OUTPUT_MIB * 2 ** 20,
    },
  );
  if (result.error) throw new ComposeError(`Compose ${whyAborted(result.error)}`);
  const messages = result.stderr.split("\n").map(messageIn).filter(Boolean);
  if (result.status !== 0)
    throw new ComposeError(`Compose cannot read the project:\n${messages.join("\n")}`);
  // The output is a Compose file again, so each dollar sign is still doubled.
  return { json: result.stdout.replaceAll("$$", () => "$"), warnings: [...new Set(messages)] };
}

function whyAborted({ code, message }: NodeJS.ErrnoException): string {
  if (code === "ETIMEDOUT") return `has not read the project within ${TIMEOUT_SEC} s`;
  if (code === "ENOBUFS") return `prints more than ${MOST_OUTPUT_MIB} MiB for the project`;
  return `cannot be run: ${message}`;
}

/** A line of Compose's standard error, without the time and the level that its logger adds. */
function messageIn(line: string): string {
  const logged = /^time="[^"]*" level=\w+ msg="(.*)"$/.exec(line)?.[1];
  const message = logged?.replaceAll(/\\(["\\])/g, "$1") ?? line;
  return message.replaceAll(/\p{Cc}/gu, "").trim();
}
