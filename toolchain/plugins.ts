import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { errorTail, run } from "../components/lib/util/run.ts";
import { build, goProgramNamed, isBuilt } from "../offline/build.ts";
import { cacheFolder } from "./cache.ts";
import { presentCli } from "./cli.ts";
import {
  type Download,
  downloadOrigin,
  findArchive,
  providerArchive,
  withArchive,
} from "./downloads.ts";
import { accountHome } from "./home.ts";
import { runOrUndefined } from "./run.ts";
import { SetupError, type Step, say } from "./step.ts";
import { VERSIONS } from "./versions.ts";

const PLUGINS = [
  { name: "docker", version: VERSIONS.docker },
  { name: "command", version: VERSIONS.command },
] as const;
type Plugin = (typeof PLUGINS)[number];

/** The user's Pulumi home, even if this process runs with one of the project's. */
function userHome(): string {
  const home = process.env.PULUMI_HOME;
  return home && !home.startsWith(cacheFolder("pulumi-home"))
    ? home
    : join(accountHome(), ".pulumi");
}

const folderOf = (home: string, { name, version }: Plugin) =>
  join(home, "plugins", `resource-${name}-v${version}`);

/** The CLI marks an installation that is unfinished with a file beside its folder. */
const holds = (home: string, plugin: Plugin) =>
  existsSync(folderOf(home, plugin)) && !existsSync(`${folderOf(home, plugin)}.partial`);

const holdsAll = (home: string) => PLUGINS.every((plugin) => holds(home, plugin));

/**
 * A separate Pulumi home for source-built providers, so that they are never used as official ones
 * in the user's home.
 */
function builtHome(): string | undefined {
  const paths = PLUGINS.map(({ name }) => isBuilt(goProgramNamed(name)));
  if (paths.some((path) => path === undefined)) return undefined;
  return cacheFolder(
    "pulumi-home",
    createHash("sha256").update(paths.join("\n")).digest("hex").slice(0, 12),
  );
}

/**
 * The Pulumi home whose providers the project uses: the user's own, or the one with the
 * source-built providers.
 */
export function pulumiHome(): { home: string; built: boolean } | undefined {
  if (holdsAll(userHome())) return { home: userHome(), built: false };
  const home = builtHome();
  return home && holdsAll(home) ? { home, built: true } : undefined;
}

/** The docker and command providers. */
export const plugins: Step = {
  name: "providers",
  async look() {
    const names = PLUGINS.map(({ name, version }) => `${name} ${version}`).join(", ");
    const present = pulumiHome();
    if (present)
      return { there: `${names} (${present.built ? "source, " : ""}in ${present.home})` };
    const lacking = PLUGINS.filter((plugin) => !holds(userHome(), plugin));
    const found = await Promise.all(
      lacking.map(async (plugin) => ({
        plugin,
        archive: await findArchive(providerArchive(plugin.name, plugin.version)),
      })),
    );
    return found.every((each): each is Found => each.archive !== undefined)
      ? {
          missing: `the Pulumi providers ${names} (${downloadOrigin()})`,
          install: () => download(found).then(() => names),
        }
      : {
          missing: `the Pulumi providers ${names} (built from source)`,
          install: () => make(names),
        };
  },
};

interface Found {
  readonly plugin: Plugin;
  readonly archive: Download;
}

async function download(downloads: readonly Found[]): Promise<void> {
  for (const { plugin, archive } of downloads)
    await withArchive(archive, (file) => install(plugin, file, userHome()));
}

async function make(names: string): Promise<string> {
  const built: [Plugin, string][] = [];
  for (const plugin of PLUGINS)
    built.push([plugin, await build(goProgramNamed(plugin.name), { log: say })]);
  const home = builtHome();
  if (!home) throw new SetupError("a built provider is missing from the cache");
  for (const [plugin, file] of built) await install(plugin, file, home);
  return `${names} from source`;
}

/**
 * Installs from a file: the CLI downloads nothing in a folder that is both a program and a package,
 * like this checkout.
 */
async function install({ name, version }: Plugin, file: string, home: string): Promise<void> {
  const args = [
    "plugin",
    "install",
    "resource",
    name,
    `v${version}`,
    "--file",
    file,
    "--reinstall",
  ];
  await run(await requireCli(), args, {
    env: { PULUMI_HOME: home, PULUMI_SKIP_UPDATE_CHECK: "true" },
  }).catch((error) => {
    throw new SetupError(
      `could not install the Pulumi provider ${name} ${version}:\n${errorTail(error)}`,
    );
  });
}

async function requireCli(): Promise<string> {
  const cli = await presentCli();
  if (!cli || !(await runOrUndefined(cli.pulumi, ["version"])))
    throw new SetupError("no working Pulumi CLI was found");
  return cli.pulumi;
}
