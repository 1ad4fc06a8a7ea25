import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { CAPABILITIES } from "../../../components/practice/PracticeNode.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { imageOrigin } from "../../../toolchain/baseImage.ts";
import { cacheFolder } from "../../../toolchain/cache.ts";
import { presentCli } from "../../../toolchain/cli.ts";
import { composeDownloadPath } from "../../../toolchain/compose.ts";
import { CHECKOUT_COMPOSE, PROJECT } from "../../../toolchain/environment.ts";
import { builtBinaryPath, goProgramNamed } from "../../../toolchain/offline/build.ts";
import { pulumiHome } from "../../../toolchain/plugins.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { CLI_VERSION, VERSIONS } from "../../../toolchain/versions.ts";
import { eventually } from "../../support/assertions.ts";
import { PACK } from "../../support/clone.ts";
import { uniqueName } from "../../support/workshop.ts";

/** The path of the git repository on the fresh machine from which its users clone the project. */
export const ORIGIN = "/srv/dockernet";

/**
 * A container that simulates a newly installed machine. It has systemd and git, but no Node.js,
 * Docker or Pulumi.
 */
export interface FreshMachine {
  /**
   * Runs a command line in a user's login shell and returns its output. If the command fails, the
   * error includes the last lines of output.
   */
  readonly shell: (user: string, commands: string, timeoutMs?: number) => Promise<string>;
  /** Copies the Pulumi CLI, the providers and Compose of the test machine into a user's home. */
  readonly giveToolchain: (user: string) => Promise<void>;
  readonly remove: () => Promise<void>;
}

export async function freshMachine(): Promise<FreshMachine> {
  const name = uniqueName("dockernet-fresh");
  const image = await buildImage();
  await run("docker", [
    "run",
    "--detach",
    "--tty",
    "--name",
    name,
    "--hostname",
    "fresh",
    ...OPTIONS,
    image,
  ]);
  const remove = async () => void (await run("docker", ["rm", "--force", "--volumes", name]));
  try {
    await eventually(async () =>
      assert.ok(
        await runOrUndefined("docker", ["exec", name, "systemctl", "is-system-running", "--wait"]),
      ),
    );
    await handIn(name);
  } catch (error) {
    await remove();
    throw error;
  }
  const shell: FreshMachine["shell"] = (user, commands, timeoutMs = 60_000) =>
    run("docker", ["exec", name, "su", "--login", user, "--command", commands], {
      timeoutMs,
    }).catch((cause) => {
      throw new Error(`${commands}, as ${user}`, { cause });
    });
  return {
    shell,
    remove,
    giveToolchain: async (user) => {
      await shell(
        "root",
        `home=$(echo ~${user}) && cp -r /srv/home/. $home && chown -R ${user}: $(ls -A /srv/home | sed "s|^|$home/|")`,
      );
    },
  };
}

/** The fresh machine trusts the test machine's certificate authorities, such as a mirror's. */
const CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt";

/**
 * The `docker run` options of the fresh machine. They match a practice node's options, plus volumes
 * for the data of Docker, containerd and the tests' worlds, because overlayfs cannot be nested.
 */
const OPTIONS = [
  ...CAPABILITIES.flatMap((capability) => ["--cap-add", capability]),
  "--cgroupns",
  "private",
  "--security-opt",
  "seccomp=unconfined",
  "--security-opt",
  "apparmor=unconfined",
  "--tmpfs",
  "/run:exec",
  "--tmpfs",
  "/run/lock",
  "--tmpfs",
  "/tmp:exec",
  "--volume",
  "/var/lib/docker",
  "--volume",
  "/var/lib/containerd",
  "--volume",
  "/var/tmp",
  "--volume",
  `${CERTIFICATES}:${CERTIFICATES}:ro`,
];

async function buildImage(): Promise<string> {
  const machineFolder = join(PROJECT, "test/support/images/machine");
  const nodeFolder = join(PROJECT, "images/node");
  const base = debianImage(await imageOrigin());
  const script =
    'tar -c -C "$1" Dockerfile -C "$2" entrypoint.sh | docker build --quiet --build-arg "BASE=$3" -';
  return run("sh", ["-c", script, "sh", machineFolder, nodeFolder, base]);
}

/**
 * Lists the test machine's Pulumi CLI and providers, official or stand-ins, each with its
 * destination in a home folder. Copying the toolchain keeps this test down to minutes;
 * test/full/own-world/online.test.ts covers the download.
 */
async function toolchainFiles(): Promise<(readonly [from: string, to: string])[]> {
  const cli = (await presentCli()) ?? assert.fail("there is no CLI");
  const { home, built } = pulumiHome() ?? assert.fail("there are no providers");
  const cached = (path: string) =>
    [path, join(".cache", "dockernet", relative(cacheFolder(), path))] as const;
  const builds = (...names: string[]) =>
    names.map((name) => cached(builtBinaryPath(goProgramNamed(name)) ?? assert.fail(name)));
  const downloaded = (file: string) =>
    [file, join(".pulumi", "versions", CLI_VERSION, "bin", basename(file))] as const;
  const plugins = (["docker", "command"] as const).map((name) =>
    join("plugins", `resource-${name}-v${VERSIONS[name]}`),
  );
  const programs = [cli.pulumi, cli.languageHost];
  return [
    ...(cli.origin === "source"
      ? [...builds("cli", "language-nodejs"), ...programs.map(cached)]
      : programs.map(downloaded)),
    ...(built ? builds("docker", "command") : []),
    ...(existsSync(CHECKOUT_COMPOSE)
      ? [[CHECKOUT_COMPOSE, cached(composeDownloadPath())[1]] as const]
      : []),
    ...plugins.map((each) =>
      built ? cached(join(home, each)) : ([join(home, each), join(".pulumi", each)] as const),
    ),
  ];
}

/**
 * Copies this checkout into the fresh machine as a git repository, and prepares /srv/home with the
 * toolchain files that each user's home folder receives.
 */
async function handIn(name: string): Promise<void> {
  const registry = (await run("npm", ["config", "get", "registry"])).trim();
  const script = `${PACK} | docker exec -i "$2" sh -c 'mkdir -p ${ORIGIN} && tar -x --no-same-owner -C ${ORIGIN}'`;
  await run("sh", ["-euc", script, "sh", PROJECT, name]);
  for (const [from, to] of await toolchainFiles()) {
    await run("docker", ["exec", name, "mkdir", "-p", dirname(join("/srv/home", to))]);
    await run("docker", ["cp", "--follow-link", from, `${name}:/srv/home/${to}`]);
  }
  const inside = `
    printf 'registry=%s\\ncafile=${CERTIFICATES}\\n' "$1" >/srv/home/.npmrc
    cd ${ORIGIN} && git init --quiet && git add --all &&
      git -c user.name=test -c user.email=test@localhost commit --quiet --message 'as it is'`;
  await run("docker", ["exec", name, "sh", "-euc", inside, "sh", registry]);
}
