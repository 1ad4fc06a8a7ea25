import { randomBytes } from "node:crypto";
import {
  accessSync,
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { quote } from "../components/lib/util/quote.ts";
import { errorTail, run } from "../components/lib/util/run.ts";
import type { ImageOrigin } from "../stacks/environment/images.ts";
import type { Cli } from "./cli.ts";
import { SetupError } from "./step.ts";

export const PROJECT = fileURLToPath(new URL("..", import.meta.url)).replace(/\/$/, "");
/** The project's name in Pulumi.yaml, the prefix of labels, owner marks and object names. */
export const PROJECT_NAME = "dockernet";
/**
 * Folder for data of this checkout on this machine: state, passphrase, and the set-up's results.
 */
export const OWN = join(PROJECT, ".dockernet");
export const PASSPHRASE = join(OWN, "passphrase");
/** Where the set-up puts Docker Compose if the machine has none. */
export const OWN_COMPOSE = join(OWN, "bin", "docker-compose");

/** What the project's commands need to know about the machine. */
export interface Machine {
  readonly cli: Cli;
  readonly plugins: { readonly home: string; readonly built: boolean };
  /** Undefined until an environment needs a local engine. */
  readonly images: ImageOrigin | undefined;
}

/** Throws unless this user can write the checkout's data; called before anything is installed. */
export function requireOwn(): void {
  const folder = existsSync(OWN) ? OWN : PROJECT;
  try {
    accessSync(folder, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    throw new SetupError(
      `the set-up cannot write to ${folder} (${(error as NodeJS.ErrnoException).code}): ` +
        "run as the owner of this checkout, or in your own writable clone",
    );
  }
}

/**
 * Creates the folders and the passphrase of the default backend, and writes the file that
 * commands/environment.sh reads.
 */
export function settle({ cli, plugins, images }: Machine): void {
  for (const folder of [OWN, join(OWN, "state")])
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  // The compiler and the tests may have made it before, with the usual mode.
  if (statSync(OWN).uid === process.getuid?.()) chmodSync(OWN, 0o700);
  if (!existsSync(PASSPHRASE))
    writeFileSync(PASSPHRASE, randomBytes(24).toString("base64url"), { mode: 0o600 });
  const known = {
    DOCKERNET_PULUMI: cli.pulumi,
    DOCKERNET_PATH: dirname(cli.languageHost),
    DOCKERNET_ORIGIN: images ?? "",
    DOCKERNET_HOME: plugins.built ? plugins.home : "",
  };
  const lines = Object.entries(known).map(([key, value]) => `${key}=${quote(value)}\n`);
  const [file, text] = [join(OWN, "machine"), lines.join("")];
  // Another command may be reading it.
  if (!existsSync(file) || readFileSync(file, "utf8") !== text) writeFileSync(file, text);
}

/**
 * The source of the local engine's images: DOCKERNET_IMAGES if set, else what the set-up chose, if
 * anything.
 */
export const chosenOrigin = (): string | undefined =>
  process.env.DOCKERNET_IMAGES || recordedOrigin();

export function recordedOrigin(): ImageOrigin | undefined {
  try {
    const [, origin] =
      /^DOCKERNET_ORIGIN='?(\w+)'?$/m.exec(readFileSync(join(OWN, "machine"), "utf8")) ?? [];
    return origin === "official" || origin === "debian" ? origin : undefined;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    // Images of another origin would replace every container.
    throw new SetupError(
      `cannot tell where this machine's images come from: ${message}; make that file readable`,
    );
  }
}

/**
 * Gives this process the environment of the project's commands, by running a script of
 * toolchain/commands. Variables that the script unsets are removed here, too.
 */
export async function enter(script = "environment.sh"): Promise<void> {
  const body = `. "$root/toolchain/commands/${script}"; "$0" --print 'JSON.stringify(process.env)'`;
  const printed = await run("sh", ["-c", body, process.execPath], { env: { root: PROJECT } }).catch(
    (error) => {
      throw new SetupError(errorTail(error).replace(/^error: /, ""));
    },
  );
  const variables = new Map(Object.entries<string>(JSON.parse(printed)));
  for (const key of Object.keys(process.env)) if (!variables.has(key)) delete process.env[key];
  for (const [key, value] of variables) process.env[key] = value;
}
