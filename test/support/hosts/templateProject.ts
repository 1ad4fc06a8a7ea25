import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { quote } from "../../../components/internal/util/quote.ts";
import { run } from "../../../components/internal/util/run.ts";
import { composeProgram, writeFiles } from "../compose/projects.ts";
import { buildTestImage } from "../images/build.ts";
import { installedTemplate, PEERS } from "../package/installed.ts";
import { makeUser } from "./application.ts";
import type { BareHosts } from "./bareHosts.ts";
import type { Colleague, Team } from "./colleague.ts";

/** The database's container in a project from `template-hosts`. */
export const DATABASE = {
  host: "h2",
  container: "shop-production-db-1",
  network: "shop-production_back-overlay",
};

/** A user who has the packed package and Compose, and whose commands run in `~/shop`. */
export interface ShopOwner extends Colleague {
  /** True if the commands run as on a user's machine, without {@link shortcutsOf}. */
  readonly isPlain: boolean;
}

/**
 * Returns the variables with which a program starts several seconds sooner. A plain user has the
 * machine's own Node.js, and Pulumi checks the program's types in every run.
 */
function shortcutsOf({ clone, home }: Colleague): string {
  const node = join(clone, "node_modules", `node-${process.platform}-${process.arch}`, "bin");
  return `PATH=${node}:$PATH
    export NODE_COMPILE_CACHE=${home}/.compile-cache PULUMI_NODEJS_TRANSPILE_ONLY=true GOGC=400`;
}

/** Creates a {@link ShopOwner}. `plain` is the same user without shortcuts. */
export async function makeShopOwner(name: string, team: Team, hosts: BareHosts, tarball: string) {
  const user = await makeUser(name, team, hosts);
  const env = {
    npm_config_registry: await run("npm", ["config", "get", "registry"]),
    npm_config_audit: "false",
    NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS ?? "",
    PULUMI_SKIP_UPDATE_CHECK: "true",
  };
  await user.runs("mkdir ~/bin ~/shop");
  copyFileSync(await composeProgram(), join(user.home, "bin/docker-compose"));
  copyFileSync(tarball, join(user.home, "dockernet.tgz"));
  writeFiles(user.home, { ".gitconfig": "[user]\nname = test\nemail = test@localhost\n" });
  writeSshConfig(user.home, hosts);
  const asOwner = (isPlain: boolean): ShopOwner => {
    const prelude = `cd ~/shop; PATH=$PATH:~/bin\n${isPlain ? "" : shortcutsOf(user)}`;
    return {
      ...user,
      isPlain,
      runs: (commands) => user.runs(`${prelude}\n${commands}`, env),
      tries: (commands) => user.tries(`${prelude}\n${commands}`, env),
    };
  };
  return { ...asOwner(false), plain: asOwner(true) };
}

export type OwnerOfBothKinds = Awaited<ReturnType<typeof makeShopOwner>>;

/** Checks the types of the owner's program, which the shortcuts leave out. */
export const TYPE_CHECK = "node_modules/.bin/tsc --noEmit";

/**
 * Creates the project `shop` from a template of the owner's tarball, with dockernet and its peers
 * installed. `options` are further options of `pulumi new`. Only a plain user waits for npm. Any
 * other user gets a copy of the same installation.
 */
export async function newProject(owner: ShopOwner, template: string, options: string) {
  const generate = `tar -xf ../dockernet.tgz -C ..
    pulumi new ~/package/${template} --yes --name shop ${options}`;
  if (owner.isPlain) {
    await owner.runs(`${generate}\nnpm install ../dockernet.tgz ${PEERS.join(" ")}`);
    return;
  }
  // `pulumi new` has no option that creates the stack and leaves out the installation.
  await owner.runs(`mkdir -p ~/idle; printf '#!/bin/sh\\nmkdir -p node_modules\\n' >~/idle/npm
    chmod +x ~/idle/npm; PATH=~/idle:$PATH\n${generate}`);
  const installed = await installedTemplate(join(owner.home, "dockernet.tgz"), template);
  const copy = `cd "$1"; cp -a node_modules package.json package-lock.json "$2"
    chown -R --reference="$2" "$2"`;
  await run("sh", ["-euc", copy, "sh", installed, join(owner.home, "shop")]);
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
  await newProject(owner, "template-hosts", `--stack ${stack} ${options.join(" ")}`);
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
  // At one check a second, the replicas and the database would keep a quarter of a core busy.
  if (!owner.isPlain)
    await owner.runs(
      "sed -i 's/interval: 1s, retries: 60/interval: 4s, retries: 15/' compose.yaml",
    );
}

/** Adds a service to the project's Compose file that publishes the port 6379 without an address. */
export function addPublishedRedis(owner: ShopOwner, hosts: BareHosts): Promise<string> {
  const redis = `  cache: {image: ${hosts.registry.hostImages.redis}, ports: ["6379:6379"], networks: [front]}`;
  return owner.runs(`sed -i ${quote(`/^services:/a\\${redis}`)} compose.yaml`);
}

/** Returns the command with which a refusal offers to accept clear traffic. */
export const suggestedSetting = (refusal: string): string =>
  /pulumi config set .*acceptClearTraffic.*/.exec(refusal)?.[0] ?? assert.fail(refusal);
