import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { presentCli } from "../../../toolchain/cli.ts";
import { type Archive, cliArchive, providerArchive } from "../../../toolchain/downloads.ts";
import { pulumiHome } from "../../../toolchain/plugins.ts";
import { which } from "../../../toolchain/run.ts";
import { CLI_VERSION, VERSIONS } from "../../../toolchain/versions.ts";
import { makeClone } from "../../support/clone.ts";
import { bringImages } from "../../support/images/bring.ts";
import { publish } from "../../support/online/registry.ts";
import { PORTS, SITE } from "../../support/online/sites.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { makeWorld, type World } from "../../support/world.ts";

const STACK = "online";
const PROVIDERS = (["docker", "command"] as const).map((name) => ({
  name,
  version: VERSIONS[name],
}));

describe("npm start with an empty home folder, behind a proxy, using a local download site and registry", function () {
  this.timeout(600_000);
  const served = scratchFolder();
  const home = scratchFolder();
  let clone: Awaited<ReturnType<typeof makeClone>>;
  let world: World;
  let sites: ChildProcess;
  let digests: string[];

  /**
   * Publishes this machine's Pulumi CLI and providers on the test's download site, packed like the
   * official release archives.
   */
  async function packToolchain(): Promise<void> {
    const pack = async ({ path, checksums }: Archive, folder: string, ...files: string[]) => {
      const cwd = dirname(join(served, "site", path));
      mkdirSync(cwd, { recursive: true });
      const options = [
        "--dereference",
        "--use-compress-program=gzip -1",
        `--transform=s,.*/,${folder},`,
      ];
      await run("tar", ["-cf", join(served, "site", path), ...options, ...files]);
      writeFileSync(join(cwd, checksums), await run("sha256sum", [basename(path)], { cwd }));
    };
    const { pulumi, languageHost } = (await presentCli()) ?? assert.fail("there is no CLI");
    await pack(cliArchive(CLI_VERSION), "pulumi/", pulumi, languageHost);
    for (const { name, version } of PROVIDERS) {
      const folder = join(pulumiHome()?.home ?? "", "plugins", `resource-${name}-v${version}`);
      await pack(providerArchive(name, version), "", join(folder, `pulumi-resource-${name}`));
    }
  }

  /**
   * Publishes this machine's images in the test's registry, and returns their digests. The digests
   * replace the pinned digests in the clone's source, which is otherwise unchanged.
   */
  async function publishImages(): Promise<string[]> {
    const ids = await bringImages(["box", "nginx", "redis"]);
    const all = await Promise.all(ids.map((id) => publish(id, join(served, "blobs"))));
    for (const [index, name] of ["debian", "nginx", "redis"].entries()) {
      const file = join(
        clone.folder,
        name === "debian" ? "components/image/packagedImage.ts" : "stacks/environment/images.ts",
      );
      writeFileSync(
        file,
        readFileSync(file, "utf8").replace(
          new RegExp(`(?<="${name}:\\S+@)sha256:\\w+`),
          all[index] ?? "",
        ),
      );
    }
    return all;
  }

  /**
   * Returns this machine's PATH without Pulumi and Go, so that `npm start` must download the
   * toolchain and cannot build it.
   */
  function pathWithoutPulumi(): string {
    const links = scratchFolder();
    for (const name of ["docker", "node", "npm"])
      symlinkSync(which(name) ?? assert.fail(name), join(links, name));
    const has = (folder: string) => ["pulumi", "go"].some((name) => existsSync(join(folder, name)));
    return [
      links,
      ...(process.env.PATH ?? "").split(delimiter).filter((folder) => !has(folder)),
    ].join(delimiter);
  }

  const shell = (commands: string) => {
    const variables = {
      HOME: home,
      PULUMI_HOME: join(home, ".pulumi"),
      PATH: pathWithoutPulumi(),
      ALL_PROXY: `http://127.0.0.1:${PORTS.proxy}`,
      DOCKERNET_PULUMI_MIRROR: `http://${SITE}`,
    };
    const env = [
      "env",
      "--ignore-environment",
      ...Object.entries(variables).map((each) => each.join("=")),
    ];
    const [command = "", ...args] = [...world.inside, ...env, "sh", "-euc", commands];
    return run(command, args, { cwd: clone.folder });
  };
  const startsGreen = async () =>
    assert.match(await shell(`npm start -- ${STACK}`), /^14 passed, 0 failed$/m);
  const requests = () => readFileSync(join(served, "requests"), "utf8").split("\n");

  before(async () => {
    clone = await makeClone();
    const settings = { config: { "dockernet:labs": ["ports", "counter"] } };
    writeFileSync(join(clone.folder, "stacks", `Pulumi.${STACK}.yaml`), JSON.stringify(settings));
    const daemon = join(served, "daemon.json");
    writeFileSync(
      daemon,
      JSON.stringify({ "registry-mirrors": [`http://127.0.0.1:${PORTS.registry}`] }),
    );
    [digests] = await Promise.all([publishImages(), packToolchain()]);
    world = await makeWorld({ ENGINE: "dockerd", ENGINE_SETTINGS: daemon });
    const [command = "", ...args] = [
      ...world.inside,
      process.execPath,
      "test/support/online/sites.ts",
      served,
    ];
    const child = spawn(command, args, { stdio: ["pipe", "pipe", "inherit"] });
    sites = child;
    await once(child.stdout, "data");
  });
  after(() => {
    world?.remove();
    clone?.remove();
  });

  it("downloads and verifies the CLI and the providers, pulls the images by digest, and passes all checks", async () => {
    await startsGreen();
    const archives = [
      cliArchive(CLI_VERSION),
      ...PROVIDERS.map(({ name, version }) => providerArchive(name, version)),
    ];
    for (const end of [
      ...archives.flatMap(({ path, checksums }) => [path, checksums]),
      ...digests.map((digest) => `manifests/${digest}`),
    ]) {
      assert.ok(
        requests().some((path) => path.includes(end)),
        end,
      );
    }
    const chosen = await shell('. .dockernet/machine; echo "$DOCKERNET_ORIGIN $DOCKERNET_PULUMI"');
    assert.equal(chosen, `official ${home}/.pulumi/versions/${CLI_VERSION}/bin/pulumi`);
  });

  it("installs a provider with the checkout's pulumi wrapper, although the plain CLI refuses to in this folder", async () => {
    const install = `plugin install resource command v${VERSIONS.command} --server http://${SITE}/releases/plugins --reinstall`;
    await shell(
      `rm -r "$PULUMI_HOME"/plugins/resource-command-*; sh toolchain/commands/pulumi.sh ${install}`,
    );
    assert.ok(
      existsSync(join(home, ".pulumi", "plugins", `resource-command-v${VERSIONS.command}`)),
    );
  });

  it("passes again and keeps the same containers when the download site, proxy and registry are offline", async () => {
    sites.stdin?.end();
    await once(sites, "exit");
    const containers = await shell("docker ps --quiet");
    await startsGreen();
    assert.equal(await shell("docker ps --quiet"), containers);
  });
});
