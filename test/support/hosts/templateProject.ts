import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { quote } from "../../../components/internal/util/quote.ts";
import { run } from "../../../components/internal/util/run.ts";
import { buildPackage } from "../../../toolchain/package/build.ts";
import { composeProgram, writeFiles } from "../compose/projects.ts";
import { buildTestImage } from "../images/build.ts";
import { PEERS } from "../package/installed.ts";
import { releasedSources } from "../released/checkout.ts";
import { scratchFolder } from "../workshop.ts";
import { makeUser } from "./application.ts";
import type { BareHosts } from "./bareHosts.ts";
import type { Team } from "./colleague.ts";

/** The database's container in a project from `template-hosts`. */
export const DATABASE = {
  host: "h2",
  container: "shop-production-db-1",
  network: "shop-production_back-overlay",
};

/** Packs a released commit, or by default this checkout, and returns the tarball's path. */
export async function tarballOf(commit?: string): Promise<string> {
  const sources = commit === undefined ? undefined : await releasedSources(commit);
  return (await buildPackage(join(scratchFolder(), "dockernet"), sources)).path;
}

export type ShopOwner = Awaited<ReturnType<typeof makeShopOwner>>;

/** Creates a user who has the packed package and Compose, and whose commands run in `~/shop`. */
export async function makeShopOwner(name: string, team: Team, hosts: BareHosts, tarball: string) {
  const user = await makeUser(name, team, hosts);
  const env = {
    npm_config_registry: await run("npm", ["config", "get", "registry"]),
    NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS ?? "",
    PULUMI_SKIP_UPDATE_CHECK: "true",
  };
  await user.runs("mkdir ~/bin ~/shop");
  copyFileSync(await composeProgram(), join(user.home, "bin/docker-compose"));
  copyFileSync(tarball, join(user.home, "dockernet.tgz"));
  writeFiles(user.home, { ".gitconfig": "[user]\nname = test\nemail = test@localhost\n" });
  writeSshConfig(user.home, hosts);
  const inShop = (commands: string) => `cd ~/shop; PATH=$PATH:~/bin\n${commands}`;
  return {
    ...user,
    runs: (commands: string) => user.runs(inShop(commands), env),
    tries: (commands: string) => user.tries(inShop(commands), env),
  };
}

/** Makes the hosts known to a user's ssh as node1 and node2. */
export function writeSshConfig(home: string, hosts: BareHosts): void {
  const nodes = hosts.settings.map(({ name, hostKey }) => ({
    address: hosts.sshAddress(name),
    hostKey,
  }));
  writeFiles(home, {
    ".ssh/config": nodes
      .map(({ address }, index) => `Host node${index + 1}\nHostName ${address}\nUser admin\n`)
      .join(""),
    ".ssh/known_hosts": nodes.map(({ address, hostKey }) => `${address} ${hostKey}\n`).join(""),
  });
}

export const privateAddressAnswers = ({ settings }: BareHosts): string[] =>
  settings.map(({ address }, index) => `node${index + 1}PrivateAddress=${address}`);

/**
 * Creates the project `shop` with a stack from the package's `template-hosts`.
 * `answers` are further answers to the template's prompts, as `KEY=VALUE`.
 */
export async function createProject(
  owner: ShopOwner,
  hosts: BareHosts,
  answers: readonly string[],
  stack = "production",
): Promise<void> {
  const logins = hosts.settings.flatMap(({ name, hostKey }, index) => [
    `node${index + 1}Address=${hosts.sshAddress(name)}`,
    `node${index + 1}HostKey=${hostKey}`,
  ]);
  const options = [...logins, "user=admin", ...answers].map((each) => `--config ${quote(each)}`);
  await owner.runs(`tar -xf ../dockernet.tgz -C ..
    pulumi new ~/package/template-hosts --yes --name shop --stack ${stack} ${options.join(" ")}
    npm install ../dockernet.tgz ${PEERS.join(" ")}`);
}

/** Like {@link createProject}, and builds the images that the template's application needs. */
export async function createShop(...args: Parameters<typeof createProject>): Promise<void> {
  const [owner, hosts] = args;
  // The hosts cannot reach Docker Hub, so .env names images of the test's registry.
  const { nginx } = hosts.registry.hostImages;
  const debian = hosts.registry.add("python", await buildTestImage("python"));
  const postgres = hosts.registry.add("postgres", await buildTestImage("postgres"));
  await createProject(...args);
  await owner.runs(
    `printf '%s\\n' NGINX_IMAGE=${nginx} DEBIAN_IMAGE=${debian} POSTGRES_IMAGE=${postgres} >.env`,
  );
}

/** Returns the command with which a refusal offers to accept clear traffic. */
export const suggestedSetting = (refusal: string): string =>
  /pulumi config set .*acceptClearTraffic.*/.exec(refusal)?.[0] ?? assert.fail(refusal);
