import { chmodSync, copyFileSync, existsSync, mkdirSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { type ComposeCommand, findCompose } from "../components/compose/command.ts";
import { build, goProgramNamed, isBuilt } from "../offline/build.ts";
import { cacheFolder } from "./cache.ts";
import { type Download, withArchive } from "./downloads.ts";
import { OWN_COMPOSE } from "./environment.ts";
import { statusOf } from "./network.ts";
import { type Step, say } from "./step.ts";
import { COMPOSE_VERSION } from "./versions.ts";

const ARCHITECTURES: Readonly<Record<string, string>> = { x64: "x86_64", arm64: "aarch64" };

/** The machine's Compose, or the Compose of the set-up. */
export const presentCompose = (): ComposeCommand | undefined => findCompose([OWN_COMPOSE]);

/** Provides Docker Compose, which reads the files of the lab `app`. It needs no root. */
export const compose: Step = {
  name: "compose",
  async look() {
    const present = presentCompose();
    if (present) return { there: present.join(" ") };
    const program = goProgramNamed("compose");
    const downloaded = cacheFolder(
      "toolchain",
      `compose-${COMPOSE_VERSION}-${process.arch}`,
      program.binary,
    );
    const cached = existsSync(downloaded) ? downloaded : isBuilt(program);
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
  return { url: `${folder}/${file}`, checksumsUrl: `${folder}/checksums.txt`, notFound: [] };
}

function install(program: string): string {
  copyProgram(program, OWN_COMPOSE);
  return OWN_COMPOSE;
}

/** Another process never sees half of the program. */
function copyProgram(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  const partial = join(dirname(to), `.partial-${process.pid}`);
  copyFileSync(from, partial);
  chmodSync(partial, 0o755);
  renameSync(partial, to);
}
