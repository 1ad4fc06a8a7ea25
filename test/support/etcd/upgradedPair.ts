import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { bareHostsOfSuite } from "../hosts/bareHosts.ts";
import { makeTeam } from "../hosts/colleague.ts";
import { etcdctl } from "../hosts/freshPair.ts";
import { QUICK_UP } from "../hosts/runningShop.ts";
import {
  createProject,
  makeShopOwner,
  type ShopOwner,
  TYPE_CHECK,
} from "../hosts/templateProject.ts";
import { tarballOf } from "../package/packed.ts";
import { conclusivePreview } from "../stacks/previews.ts";
import type { PackedEtcd } from "./archive.ts";
import { unitOf } from "./onVms.ts";
import { keepCredentials, writeEtcdProgram } from "./ownProgram.ts";

export const PAIR = ["h1", "h2"];
/** The last release whose clients have no prefixes, and whose certificates last a year. */
const RELEASE = "cbf80df7";

/** Deploys a pair of Debian 13's etcd with the packed 2.0.0, for the duration of the calling suite. */
export function pairOfRelease(firstArgs: object) {
  const hosts = bareHostsOfSuite("trixie");
  let owner: ShopOwner;
  let args = firstArgs;
  let archive: PackedEtcd | undefined;

  before(async () => {
    owner = await makeShopOwner("first", makeTeam(), hosts(), await tarballOf(RELEASE));
    await createProject(owner, hosts(), ["dbPassword=unused"]);
    await writeEtcdProgram(owner, hosts(), args);
    await owner.runs(QUICK_UP);
    await keepCredentials(owner, hosts());
  });
  after(() => owner?.remove());

  const on = (name: string, script: string) => hosts().on(name, script);
  return {
    hosts,
    owner: () => owner,
    on,
    runs: (commands: string) => owner.runs(commands),
    tries: (commands: string) => owner.tries(commands),
    ask: (name: string, words: string) => on(name, etcdctl(name, words)),
    isUnchanged: () => conclusivePreview(() => owner.runs("pulumi preview --expect-no-changes")),
    starts: () =>
      Promise.all(PAIR.map((name) => on(name, `systemctl show -p InvocationID ${unitOf(name)}`))),
    edit(changes: object, newArchive = archive) {
      args = { ...args, ...changes };
      archive = newArchive;
      return writeEtcdProgram(owner, hosts(), args, archive);
    },
    async installCheckout() {
      copyFileSync(await tarballOf(), join(owner.home, "next.tgz"));
      await owner.runs(`npm install ../next.tgz; ${TYPE_CHECK}`);
    },
  };
}
