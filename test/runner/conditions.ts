import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../components/internal/util/run.ts";

/**
 * The code and toolchain with which a test ran. A recorded result is valid only while both are
 * unchanged.
 */
export interface Conditions {
  /**
   * The commit, plus a hash of any uncommitted changes. Undefined outside a git clone, where
   * changes cannot be detected.
   */
  readonly source: string | undefined;
  readonly toolchain: string;
}

const hashOf = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 12);

/**
 * A script that prints the checkout's uncommitted changes. It ignores untracked Pulumi.*.yaml
 * files, because tests create such settings files.
 */
const CHANGES = `git diff --binary --no-ext-diff HEAD
  git ls-files -z --others --exclude-standard --exclude 'Pulumi.*.yaml' |
    xargs -0 sh -c 'for each; do if [ -f "$each" ]; then cksum "./$each"; else echo "$each"; fi; done' sh`;

export async function sourceFingerprint(checkout: string): Promise<string | undefined> {
  if (!existsSync(join(checkout, ".git"))) return undefined;
  // Tests often run with sudo in another user's checkout, which git would refuse as unsafe. Marking
  // the checkout as safe adds no risk, since the tests run its code anyway.
  const env = {
    GIT_CONFIG_COUNT: "1",
    GIT_CONFIG_KEY_0: "safe.directory",
    GIT_CONFIG_VALUE_0: checkout,
  };
  const commit = await run("git", ["rev-parse", "--short=12", "HEAD"], { cwd: checkout, env });
  const changes = await run("sh", ["-euc", CHANGES], { cwd: checkout, env });
  return changes === "" ? commit : `${commit}+${hashOf(changes)}`;
}

/**
 * The environment variables that select the Pulumi CLI, the providers, the images, the Docker
 * engine, npm, and the release to upgrade from.
 */
const CHOICES = [
  "DOCKERNET_PULUMI",
  "PULUMI_HOME",
  "DOCKERNET_IMAGES",
  "DOCKER_HOST",
  "npm_config_user_agent",
  "CANDIDATE",
];

/**
 * Returns a hash that identifies the current toolchain: the Node.js, Pulumi and Docker versions,
 * and the variables that select the tools.
 */
export async function toolchainFingerprint(): Promise<string> {
  const versions = await Promise.all([
    run("pulumi", ["version"]),
    run("docker", ["version", "--format", "{{.Server.Version}}"]),
  ]);
  return hashOf(
    JSON.stringify([process.version, versions, CHOICES.map((name) => process.env[name])]),
  );
}
