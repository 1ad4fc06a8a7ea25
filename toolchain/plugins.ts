import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { errorTail, run } from "../components/internal/util/run.ts";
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
import { build, builtBinaryPath, goProgramNamed } from "./offline/build.ts";
import { runOrUndefined } from "./run.ts";
import { SetupError, type Step, say } from "./step.ts";
import { VERSIONS } from "./versions.ts";

const PLUGINS = [
  { name: "docker", version: VERSIONS.docker },
  { name: "command", version: VERSIONS.command },
] as const;
type Plugin = (typeof PLUGINS)[number];

/**
 * Returns the user's Pulumi home. Ignores PULUMI_HOME if that variable points to dockernet's
 * separate home for source-built providers.
 */
function userHome(): string {
  const home = process.env.PULUMI_HOME;
  return home && !home.startsWith(cacheFolder("pulumi-home"))
    ? home
    : join(accountHome(), ".pulumi");
}

const folderOf = (home: string, { name, version }: Plugin) =>
  join(home, "plugins", `resource-${name}-v${version}`);

/**
 * True if a provider is completely installed in a Pulumi home. The Pulumi CLI marks an unfinished
 * installation with a `.partial` file next to the provider's folder.
 */
const isInstalled = (home: string, plugin: Plugin) =>
  existsSync(folderOf(home, plugin)) && !existsSync(`${folderOf(home, plugin)}.partial`);

const hasAllPlugins = (home: string) => PLUGINS.every((plugin) => isInstalled(home, plugin));

/**
 * Returns the Pulumi home for the source-built providers, or undefined if they are not built yet.
 * This home is separate from the user's, so that other projects never mistake these builds for the
 * official providers.
 */
function builtHome(): string | undefined {
  const paths = PLUGINS.map(({ name }) => builtBinaryPath(goProgramNamed(name)));
  if (paths.some((path) => path === undefined)) return undefined;
  const hash = createHash("sha256").update(paths.join("\n")).digest("hex");
  return cacheFolder("pulumi-home", hash.slice(0, 12));
}

/**
 * Returns the Pulumi home that has all the providers that dockernet needs. Prefers the user's home
 * to the home of the source-built providers. Returns undefined if neither home has all providers.
 */
export function pulumiHome(): { home: string; built: boolean } | undefined {
  if (hasAllPlugins(userHome())) return { home: userHome(), built: false };
  const home = builtHome();
  return home && hasAllPlugins(home) ? { home, built: true } : undefined;
}

/** Returns the path of each installed provider, by the name of the provider's program. */
export function providerPrograms(): Record<string, string> {
  const home = pulumiHome()?.home ?? userHome();
  const programs = PLUGINS.map((plugin) => {
    const name = `pulumi-resource-${plugin.name}`;
    return [name, join(folderOf(home, plugin), name)];
  });
  return Object.fromEntries(programs);
}

/** The set-up step that installs Pulumi's docker and command providers. */
export const plugins: Step = {
  name: "providers",
  async look() {
    const names = PLUGINS.map(({ name, version }) => `${name} ${version}`).join(", ");
    const present = pulumiHome();
    if (present)
      return { there: `${names} (${present.built ? "source, " : ""}in ${present.home})` };
    const lacking = PLUGINS.filter((plugin) => !isInstalled(userHome(), plugin));
    const found = await Promise.all(
      lacking.map(async (plugin) => ({
        plugin,
        archive: await findArchive(providerArchive(plugin.name, plugin.version)),
      })),
    );
    if (found.every((each): each is Found => each.archive !== undefined)) {
      return {
        missing: `the Pulumi providers ${names} (${downloadOrigin()})`,
        install: () => download(found).then(() => names),
      };
    }
    return {
      missing: `the Pulumi providers ${names} (built from source)`,
      install: () => buildFromSource(names),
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

async function buildFromSource(names: string): Promise<string> {
  const built: [Plugin, string][] = [];
  for (const plugin of PLUGINS)
    built.push([plugin, await build(goProgramNamed(plugin.name), { log: say })]);
  const home = builtHome();
  if (!home) throw new SetupError("a built provider is missing from the cache");
  for (const [plugin, file] of built) await install(plugin, file, home);
  return `${names} from source`;
}

/**
 * Installs a Pulumi provider from a local file. The Pulumi CLI cannot do the download, because the
 * CLI downloads nothing in a folder that is both a Pulumi program and a Pulumi package, as this
 * checkout is.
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
