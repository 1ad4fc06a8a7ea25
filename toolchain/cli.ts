import { createHash } from "node:crypto";
import { existsSync, linkSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join } from "node:path";
import { satisfies } from "semver";
import { errorTail, run } from "../components/internal/util/run.ts";
import { cacheFolder } from "./cache.ts";
import {
  cliArchive,
  type Download,
  downloadOrigin,
  findArchive,
  withArchive,
} from "./downloads.ts";
import { build, builtBinaryPath, goProgramNamed } from "./offline/build.ts";
import { runOrUndefined, which } from "./run.ts";
import { SetupError, type Step, say } from "./step.ts";
import { CLI_VERSION, OLDEST_CLI_VERSION } from "./versions.ts";

/**
 * The folder in which Pulumi's Automation API installs this CLI version. Other programs that use
 * the Automation API share the folder.
 */
const OFFICIAL = join(homedir(), ".pulumi", "versions", CLI_VERSION);

export type CliOrigin = "PATH" | "download" | "source";

export interface Cli {
  readonly origin: CliOrigin;
  readonly pulumi: string;
  readonly languageHost: string;
}

/**
 * Finds an installed Pulumi CLI without changing anything. Prefers a recent enough CLI on PATH,
 * then an earlier download, then an earlier build from source.
 */
export async function presentCli(): Promise<Cli | undefined> {
  return (
    (await cliOnPath()) ??
    withLanguageHost("download", join(OFFICIAL, "bin", "pulumi")) ??
    builtCli()
  );
}

async function cliOnPath(): Promise<Cli | undefined> {
  // Skip node_modules/.bin, which npm puts on PATH. The `pulumi` command in that folder is only
  // dockernet's wrapper around a real CLI.
  const pulumi = which("pulumi", (folder) => folder.endsWith(join("node_modules", ".bin")));
  return pulumi && (await isRecent(pulumi)) ? withLanguageHost("PATH", pulumi) : undefined;
}

async function isRecent(pulumi: string): Promise<boolean> {
  const version = (await runOrUndefined(pulumi, ["version"])) ?? "";
  return satisfies(version, `>=${OLDEST_CLI_VERSION}`, { includePrerelease: true });
}

function withLanguageHost(origin: CliOrigin, pulumi: string): Cli | undefined {
  const beside = join(dirname(pulumi), "pulumi-language-nodejs");
  const languageHost = existsSync(beside) ? beside : which("pulumi-language-nodejs");
  return existsSync(pulumi) && languageHost ? { origin, pulumi, languageHost } : undefined;
}

function builtCli(): Cli | undefined {
  const pulumi = builtBinaryPath(goProgramNamed("cli"));
  const languageHost = builtBinaryPath(goProgramNamed("language-nodejs"));
  return pulumi && languageHost
    ? withLanguageHost("source", join(pairFolder(pulumi, languageHost), "pulumi"))
    : undefined;
}

/**
 * Returns the folder that holds the source-built Pulumi CLI and language host side by side. The CLI
 * prints a warning if the language host is in a different folder on PATH.
 */
function pairFolder(pulumi: string, languageHost: string): string {
  const hash = createHash("sha256").update(`${pulumi}\n${languageHost}`).digest("hex");
  return cacheFolder("toolchain", `pair-${hash.slice(0, 12)}`);
}

/**
 * The set-up step that provides a Pulumi CLI. The step uses the user's CLI if that is recent
 * enough. Otherwise the step downloads the official CLI or, as a last resort, builds the CLI from
 * source.
 */
export const cli: Step = {
  name: "Pulumi CLI",
  async look() {
    const present = await presentCli();
    if (present) {
      const version = present.origin === "PATH" ? `${OLDEST_CLI_VERSION} or newer` : CLI_VERSION;
      return { there: `${version} (${present.origin}, ${present.pulumi})` };
    }
    const archive = await findArchive(cliArchive(CLI_VERSION));
    if (archive) {
      return {
        missing: `the Pulumi CLI ${CLI_VERSION} (${downloadOrigin()})`,
        install: () => download(archive),
      };
    }
    return {
      missing: `the Pulumi CLI ${CLI_VERSION} (built from source: no download site answers)`,
      install: buildFromSource,
    };
  },
};

/**
 * Downloads the Pulumi CLI. The archive is unpacked into a temporary folder that is then renamed,
 * so that an interrupted set-up leaves no partial CLI.
 */
async function download(archive: Download): Promise<string> {
  mkdirSync(OFFICIAL, { recursive: true });
  const unpacked = mkdtempSync(join(OFFICIAL, "unpacking-"));
  try {
    await withArchive(archive, async (file) => {
      await run("tar", ["-xzf", file, "--no-same-owner", "-C", unpacked]).catch((error) => {
        throw new SetupError(`the download of the Pulumi CLI is damaged: ${errorTail(error, 1)}`);
      });
    });
    renameSync(join(unpacked, "pulumi"), join(OFFICIAL, "bin"));
  } finally {
    rmSync(unpacked, { recursive: true });
  }
  return CLI_VERSION;
}

async function buildFromSource(): Promise<string> {
  const languageHost = await build(goProgramNamed("language-nodejs"), { log: say });
  const pulumi = await build(goProgramNamed("cli"), { log: say });
  const folder = pairFolder(pulumi, languageHost);
  mkdirSync(folder, { recursive: true });
  for (const program of [languageHost, pulumi]) {
    const link = join(folder, basename(program));
    if (!existsSync(link)) linkSync(program, link);
  }
  return `${CLI_VERSION} from source`;
}
