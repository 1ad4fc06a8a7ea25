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
import { quote } from "../components/internal/util/quote.ts";
import { errorTail, run } from "../components/internal/util/run.ts";
import type { ImageOrigin } from "../stacks/environment/images.ts";
import type { Cli } from "./cli.ts";
import { SetupError } from "./step.ts";

export const PROJECT = fileURLToPath(new URL("..", import.meta.url)).replace(/\/$/, "");
/** The project's name in Pulumi.yaml, which also prefixes labels, owner marks and object names. */
export const PROJECT_NAME = "dockernet";
/**
 * The folder for this checkout's local data: the Pulumi state, the passphrase, and the results of
 * the set-up.
 */
export const CHECKOUT_DATA_FOLDER = join(PROJECT, ".dockernet");
export const PASSPHRASE = join(CHECKOUT_DATA_FOLDER, "passphrase");
/** The path at which the set-up installs Docker Compose if the machine does not have Compose. */
export const CHECKOUT_COMPOSE = join(CHECKOUT_DATA_FOLDER, "bin", "docker-compose");

/** The tools and image origin that the set-up chose, which the `lab` and `pulumi` wrappers need. */
export interface Machine {
  readonly cli: Cli;
  readonly plugins: { readonly home: string; readonly built: boolean };
  /**
   * Where container images come from. Undefined until an environment needs a local Docker engine.
   */
  readonly images: ImageOrigin | undefined;
}

/**
 * Throws unless this user can write to the checkout's .dockernet folder. The set-up checks this
 * before installing anything.
 */
export function requireWritableCheckout(): void {
  const folder = existsSync(CHECKOUT_DATA_FOLDER) ? CHECKOUT_DATA_FOLDER : PROJECT;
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
 * Records the set-up's results in .dockernet/machine, which commands/environment.sh reads. Also
 * creates the folder and the passphrase of the checkout's Pulumi backend.
 */
export function recordSetup({ cli, plugins, images }: Machine): void {
  for (const folder of [CHECKOUT_DATA_FOLDER, join(CHECKOUT_DATA_FOLDER, "state")])
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  // The compiler or the tests may already have created .dockernet with default permissions, so
  // restrict the folder to its owner now.
  if (statSync(CHECKOUT_DATA_FOLDER).uid === process.getuid?.())
    chmodSync(CHECKOUT_DATA_FOLDER, 0o700);
  if (!existsSync(PASSPHRASE))
    writeFileSync(PASSPHRASE, randomBytes(24).toString("base64url"), { mode: 0o600 });
  const variables = {
    DOCKERNET_PULUMI: cli.pulumi,
    DOCKERNET_PATH: dirname(cli.languageHost),
    DOCKERNET_ORIGIN: images ?? "",
    DOCKERNET_HOME: plugins.built ? plugins.home : "",
  };
  const lines = Object.entries(variables).map(([key, value]) => `${key}=${quote(value)}\n`);
  const file = join(CHECKOUT_DATA_FOLDER, "machine");
  const text = lines.join("");
  // Rewrite .dockernet/machine, which holds the set-up's results, only if the content changes,
  // because another command may be reading the file.
  if (!existsSync(file) || readFileSync(file, "utf8") !== text) writeFileSync(file, text);
}

/**
 * Returns where the local engine's images come from: DOCKERNET_IMAGES if set, otherwise the choice
 * of the last set-up. Returns undefined if neither exists.
 */
export const chosenOrigin = (): string | undefined =>
  process.env.DOCKERNET_IMAGES || recordedOrigin();

export function recordedOrigin(): ImageOrigin | undefined {
  try {
    const text = readFileSync(join(CHECKOUT_DATA_FOLDER, "machine"), "utf8");
    const origin = /^DOCKERNET_ORIGIN='?(\w+)'?$/m.exec(text)?.[1];
    return origin === "official" || origin === "debian" ? origin : undefined;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return undefined;
    // Fail instead of guessing whether the base images came from a registry or were built from
    // Debian packages, because a wrong guess would make Pulumi replace every container.
    throw new SetupError(
      `cannot tell where this machine's images come from: ${message}; make that file readable`,
    );
  }
}

/**
 * Sources a shell script from toolchain/commands, and copies the resulting environment variables
 * into `process.env`. Variables that the script unsets are also removed from `process.env`.
 */
export async function loadShellEnvironment(script = "environment.sh"): Promise<void> {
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
