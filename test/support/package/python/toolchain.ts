import { createHash } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { errorTail, run } from "../../../../components/internal/util/run.ts";
import { aptInstall, requireAptAccess } from "../../../../toolchain/apt.ts";
import { cacheFolder } from "../../../../toolchain/cache.ts";
import { build, go, goProgramNamed } from "../../../../toolchain/offline/build.ts";
import { runOrUndefined } from "../../../../toolchain/run.ts";
import { SetupError } from "../../../../toolchain/step.ts";

const REQUIREMENTS = fileURLToPath(new URL("requirements.txt", import.meta.url));
const SDK = "github.com/pulumi/pulumi/sdk/v3";
const EXECUTOR = "pulumi-language-python-exec";

/**
 * The tools that run Pulumi programs written in Python: Pulumi's Python language host, and a Python
 * interpreter with the Pulumi SDK installed.
 */
export interface PythonToolchain {
  /** The folder that contains the language host. Add the folder to PATH. */
  readonly folder: string;
  /** The interpreter's path. Pass the path to the language host in PULUMI_PYTHON_CMD. */
  readonly python: string;
}

/**
 * Returns the Python toolchain from the cache. On a cache miss, builds the language host from
 * source and installs the Pulumi SDK from PyPI.
 */
export async function pythonToolchain(
  log: (line: string) => void = () => {},
): Promise<PythonToolchain> {
  const host = await build(goProgramNamed("language-python"), { log });
  const hash = createHash("sha256").update(host).update(readFileSync(REQUIREMENTS));
  const folder = cacheFolder("toolchain", `python-${hash.digest("hex").slice(0, 12)}`);
  const toolchain = { folder, python: join(folder, "venv", "bin", "python") };
  if (existsSync(folder)) return toolchain;
  log("installing Pulumi's SDK for Python from PyPI");
  const scratch = mkdtempSync(`${folder}.`);
  try {
    copyFileSync(host, join(scratch, basename(host)));
    copyFileSync(await executor(), join(scratch, EXECUTOR));
    await install(join(scratch, "venv"));
    renameSync(scratch, folder);
  } catch (error) {
    rmSync(scratch, { recursive: true });
    // If the folder exists by now, another process has installed the toolchain first.
    if (!existsSync(folder)) throw error;
  }
  return toolchain;
}

/**
 * Generates a Python SDK from a Pulumi package schema, and installs the SDK into `folder`. Add
 * `folder` to PYTHONPATH to use the SDK.
 */
export async function installPythonSdk(
  { python }: PythonToolchain,
  schema: string,
  folder: string,
): Promise<void> {
  const source = join(dirname(folder), `${basename(folder)}-source`);
  mkdirSync(source);
  await run(await build(goProgramNamed("python-sdk")), [schema, source]);
  await pip(python, ["--no-deps", "--no-build-isolation", "--target", folder, source]);
}

/**
 * Returns the path of the script with which the language host starts a Python program. The script
 * ships in the Go module of the Pulumi SDK.
 */
async function executor(): Promise<string> {
  const module = await go(goProgramNamed("language-python"), "list", "-m", "-f", "{{.Dir}}", SDK);
  return join(module, "python", "cmd", EXECUTOR);
}

async function install(venv: string): Promise<void> {
  if ((await runOrUndefined("python3", ["-c", "import ensurepip"])) === undefined) {
    await requireAptAccess("python3-venv");
    await aptInstall(["python3-venv"]);
  }
  await run("python3", ["-m", "venv", venv]);
  await pip(join(venv, "bin", "python"), ["--requirement", REQUIREMENTS]);
}

async function pip(python: string, args: readonly string[]): Promise<void> {
  const always = [
    "-m",
    "pip",
    "install",
    "--quiet",
    "--disable-pip-version-check",
    "--root-user-action",
    "ignore",
  ];
  await run(python, [...always, ...args]).catch((error) => {
    throw new SetupError(`pip failed: ${errorTail(error)}`);
  });
}
