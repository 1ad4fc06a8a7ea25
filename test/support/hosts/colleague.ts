import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { parse, stringify } from "yaml";
import { quote } from "../../../components/internal/util/quote.ts";
import { run } from "../../../components/internal/util/run.ts";
import { presentCli } from "../../../toolchain/cli.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { pulumiHome } from "../../../toolchain/plugins.ts";
import { which } from "../../../toolchain/run.ts";
import { eventually } from "../assertions.ts";
import { copyCheckout } from "../clone.ts";
import { imagesFrom } from "../images/origin.ts";
import { scratchFolder } from "../workshop.ts";

type Variables = Readonly<Record<string, string>>;

/** A Unix group of simulated users, with a Pulumi file backend that all members can write to. */
export interface Team {
  readonly group: number;
  /** The environment variables that let a `pulumi` command find and decrypt the team's states. */
  readonly env: Variables;
}

/**
 * A simulated user who has neither root nor Docker. The user has a home folder, a clone of the
 * project in which `npm run setup` has not run yet, an SSH key, and an SSH agent that holds the
 * key.
 */
export interface Colleague {
  readonly home: string;
  readonly clone: string;
  /** The user's public SSH key. The private key is in `~/.ssh/id_ed25519`. */
  readonly publicKey: string;
  /**
   * Runs shell commands in the user's clone, and stops at the first failure. `printed` contains
   * both stdout and stderr.
   */
  readonly tries: (
    commands: string,
    env?: Variables,
  ) => Promise<{ code: number | null; printed: string }>;
  /** Runs shell commands in the user's clone, asserts success, and returns the output. */
  readonly runs: (commands: string, env?: Variables) => Promise<string>;
  /** Writes an environment's settings file, and preserves the file's encryption salt. */
  readonly settle: (environment: string, settings: Readonly<Record<string, unknown>>) => void;
  /** Copies an environment's settings file from another user's clone, as `git pull` would. */
  readonly pull: (from: Colleague, environment: string) => void;
  /** Stops the user's SSH agent. */
  readonly remove: () => void;
}

const SCRIPT = join(import.meta.dirname, "colleague.sh");

/** Returns a random user or group id from a range that neither Debian nor systemd assigns. */
const unusedId = (): number => randomInt(70_000, 100_000);

export function makeTeam(): Team {
  const backend = scratchFolder();
  const group = unusedId();
  chownSync(backend, 0, group);
  chmodSync(backend, 0o2770);
  return {
    group,
    env: {
      PULUMI_BACKEND_URL: `file://${backend}`,
      PULUMI_CONFIG_PASSPHRASE: "the team's passphrase",
    },
  };
}

/** Returns a script that authorizes the users' SSH keys. Run the script as root on a test host. */
export const authorizeKeysScript = (...colleagues: readonly Colleague[]): string =>
  `printf '\\n%s\\n' ${colleagues.map(({ publicKey }) => quote(publicKey)).join(" ")} >>/etc/ssh/authorized_keys`;

/**
 * Creates a simulated user who has this checkout's Pulumi CLI, providers and npm packages, but
 * neither Docker nor the programs in `missing`.
 */
export async function makeColleague(
  name: string,
  team: Team,
  missing: readonly string[] = [],
): Promise<Colleague> {
  const folder = scratchFolder();
  const uid = unusedId();
  const home = join(folder, name);
  const clone = join(home, `clone-of-${name}`);
  await furnish(home, clone);
  mkdirSync(join(folder, "cli"));
  writeFileSync(
    join(folder, "passwd"),
    `root:x:0:0::/root:/bin/sh\n${name}:x:${uid}:${uid}::${home}:/bin/sh\n`,
  );
  await run("chown", ["-R", `${uid}:${uid}`, folder]);

  const cli = (await presentCli()) ?? assert.fail("this checkout has no Pulumi CLI");
  const mounts = {
    PACKAGES: join(PROJECT, "node_modules"),
    CLI: dirname(cli.pulumi),
    MISSING: ["docker", "dockerd", ...missing].join(" "),
  };
  const own = {
    HOME: home,
    USER: name,
    PATH: [
      join(folder, "cli"),
      dirname(which("npm") ?? assert.fail("no npm")),
      "/usr/bin",
      "/bin",
    ].join(":"),
    SSH_AUTH_SOCK: join(home, "agent"),
    DOCKERNET_IMAGES: imagesFrom(),
    npm_config_update_notifier: "false",
    ...team.env,
  };
  const start = (commands: string, env: Variables = {}) => {
    const variables = Object.entries({ ...own, ...env }).map(([key, value]) => `${key}=${value}`);
    const shell = ["env", "-i", ...variables, "sh", "-ec", `exec 2>&1\n${commands}`];
    return spawn(
      "unshare",
      ["--mount", "sh", SCRIPT, folder, `${uid}`, `${team.group}`, ...shell],
      {
        cwd: clone,
        env: { ...process.env, ...mounts },
        stdio: ["ignore", "pipe", "inherit"],
      },
    );
  };
  const tries: Colleague["tries"] = async (commands, env) => {
    const child = start(commands, env);
    const [[code], parts] = await Promise.all([once(child, "close"), child.stdout.toArray()]);
    return { code, printed: String(Buffer.concat(parts)).trim() };
  };
  const runs: Colleague["runs"] = async (commands, env) => {
    const { code, printed } = await tries(commands, env);
    assert.equal(code, 0, `${name}: ${commands}\n${printed}`);
    return printed;
  };
  const writeSettings = (environment: string, text: string): void => {
    writeFileSync(settingsIn(clone, environment), text);
    chownSync(settingsIn(clone, environment), uid, uid);
  };

  const agent = start('exec ssh-agent -D -a "$SSH_AUTH_SOCK" >/dev/null 2>&1');
  agent.unref();
  await eventually(() => runs("ssh-add"));
  return {
    home,
    clone,
    publicKey: readFileSync(join(home, ".ssh", "id_ed25519.pub"), "utf8").trim(),
    tries,
    runs,
    settle(environment, settings) {
      const file = settingsIn(clone, environment);
      const last = existsSync(file) ? parse(readFileSync(file, "utf8")) : {};
      const config = Object.fromEntries(
        Object.entries(settings).map(([key, value]) => [`dockernet:${key}`, value]),
      );
      writeSettings(environment, stringify({ ...last, config }, { aliasDuplicateObjects: false }));
    },
    pull: (from, environment) =>
      writeSettings(environment, readFileSync(settingsIn(from.clone, environment), "utf8")),
    remove: () => agent.kill(),
  };
}

const settingsIn = (clone: string, environment: string): string =>
  join(clone, "stacks", `Pulumi.${environment}.yaml`);

async function furnish(home: string, clone: string): Promise<void> {
  for (const folder of [join(clone, "node_modules"), join(home, ".ssh")])
    mkdirSync(folder, { recursive: true });
  await copyCheckout(clone);
  await run("ssh-keygen", [
    "-q",
    "-t",
    "ed25519",
    "-N",
    "",
    "-C",
    "",
    "-f",
    join(home, ".ssh", "id_ed25519"),
  ]);
  // Copy the providers instead of linking them, because the Pulumi CLI installs a provider so that
  // only the installing user can read the files.
  const providers = pulumiHome() ?? assert.fail("this checkout has no providers");
  cpSync(join(providers.home, "plugins"), join(home, ".pulumi", "plugins"), {
    recursive: true,
    dereference: true,
  });
}
