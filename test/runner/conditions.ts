import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../components/lib/util/run.ts";

/** What a result holds for. */
export interface Conditions {
  /**
   * The commit, and a hash of uncommitted changes. Undefined outside of git, where no change could
   * be noticed.
   */
  readonly source: string | undefined;
  readonly toolchain: string;
}

const hashOf = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 12);

/** Settings files are left out: tests write their own. */
const CHANGES = `git diff --binary --no-ext-diff HEAD
  git ls-files -z --others --exclude-standard --exclude 'Pulumi.*.yaml' |
    xargs -0 sh -c 'for each; do if [ -f "$each" ]; then cksum "./$each"; else echo "$each"; fi; done' sh`;

export async function sourceOf(checkout: string): Promise<string | undefined> {
  if (!existsSync(join(checkout, ".git"))) return undefined;
  // Tests often run with sudo in a user's checkout, whose code they trust anyway.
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
 * The variables that choose the CLI, the providers, the images, the engine, npm, and the release to
 * upgrade from.
 */
const CHOICES = [
  "DOCKERNET_PULUMI",
  "PULUMI_HOME",
  "DOCKERNET_IMAGES",
  "DOCKER_HOST",
  "npm_config_user_agent",
  "CANDIDATE",
];

/** Identifies what the set-up has chosen. */
export async function toolchainHere(): Promise<string> {
  const versions = await Promise.all([
    run("pulumi", ["version"]),
    run("docker", ["version", "--format", "{{.Server.Version}}"]),
  ]);
  return hashOf(
    JSON.stringify([process.version, versions, CHOICES.map((name) => process.env[name])]),
  );
}
