import { chmodSync, copyFileSync, existsSync, mkdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { type ComposeCommand, findCompose } from "../components/compose/read/command.ts";
import { cacheFolder } from "./cache.ts";
import { type Download, withArchive } from "./downloads.ts";
import { CHECKOUT_COMPOSE } from "./environment.ts";
import { statusOf } from "./network.ts";
import { build, builtBinaryPath, goProgramNamed } from "./offline/build.ts";
import { type Step, say } from "./step.ts";
import { COMPOSE_VERSION } from "./versions.ts";

const ARCHITECTURES: Readonly<Record<string, string>> = { x64: "x86_64", arm64: "aarch64" };

/** Finds the machine's Docker Compose, or else the copy that dockernet's set-up installed. */
export const presentCompose = (): ComposeCommand | undefined => findCompose([CHECKOUT_COMPOSE]);

/** Returns the path at which the cache keeps the official download of Docker Compose. */
export const composeDownloadPath = (): string =>
  cacheFolder(
    "toolchain",
    `compose-${COMPOSE_VERSION}-${process.arch}`,
    goProgramNamed("compose").binary,
  );

/**
 * The set-up step that provides Docker Compose, which the `app` lab needs to read Compose files.
 * The step does not need root.
 */
export const compose: Step = {
  name: "compose",
  async look() {
    const present = presentCompose();
    if (present) return { there: present.join(" ") };
    const program = goProgramNamed("compose");
    const downloaded = composeDownloadPath();
    const cached = existsSync(downloaded) ? downloaded : builtBinaryPath(program);
    const what = `Docker Compose ${COMPOSE_VERSION}`;
    if (cached)
      return { missing: `${what} (from the cache)`, install: async () => install(cached) };

    const release = releaseForThisMachine();
    if ((await statusOf(release.url)) !== 200) {
      return {
        missing: `${what} (built from source)`,
        install: async () => install(await build(program, { log: say })),
      };
    }
    const download = async () => {
      await withArchive(release, async (file) => copyProgram(file, downloaded));
      return install(downloaded);
    };
    return { missing: `${what} (official download)`, install: download };
  },
};

function releaseForThisMachine(): Download {
  const folder = `https://github.com/docker/compose/releases/download/v${COMPOSE_VERSION}`;
  const file = `docker-compose-${process.platform}-${ARCHITECTURES[process.arch] ?? process.arch}`;
  return { url: `${folder}/${file}`, checksumsUrl: `${folder}/checksums.txt` };
}

function install(program: string): string {
  copyProgram(program, CHECKOUT_COMPOSE);
  return CHECKOUT_COMPOSE;
}

/** Copies an executable through a temporary file, so that no other process sees a partial copy. */
function copyProgram(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  const partial = join(dirname(to), `.partial-${process.pid}`);
  copyFileSync(from, partial);
  chmodSync(partial, 0o755);
  renameSync(partial, to);
}
