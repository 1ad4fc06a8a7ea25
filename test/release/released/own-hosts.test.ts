import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { visit } from "../../support/hosts/application.ts";
import { type BareHosts, bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { makeTeam } from "../../support/hosts/colleague.ts";
import { PROCESS_IDS } from "../../support/hosts/processes.ts";
import { createShop, makeShopOwner } from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";
import { checkOut } from "../../support/released/checkout.ts";
import { NEWEST } from "../../support/released/releases.ts";
import { conclusivePreview } from "../../support/stacks/previews.ts";
import { uniqueName } from "../../support/workshop.ts";

const processIds = (hosts: BareHosts) =>
  Promise.all(["h1", "h2"].map((name) => hosts.on(name, PROCESS_IDS)));

describe("two hosts that the newest release has set up, upgraded to this checkout", function () {
  this.timeout(1_200_000);

  describe("with template-hosts", () => {
    const hosts = bareHostsOfSuite("trixie");

    it("keep their containers, processes and rows", async () => {
      const owner = await makeShopOwner(
        "owner",
        makeTeam(),
        hosts(),
        await tarballOf(NEWEST.commit),
      );
      try {
        const url = `http://${hosts().sshAddress("h1")}/`;
        await createShop(owner, hosts(), []);
        await owner.runs("pulumi config set --secret dbPassword a-password; pulumi up --yes -f");
        const visits = await visit(url);
        const before = await processIds(hosts());
        for (const ids of before) assert.match(ids, /^dockerd \d+\n[\s\S]*^\/shop/m);

        copyFileSync(await tarballOf(), join(owner.home, "next.tgz"));
        await owner.runs("npm install ../next.tgz; rm -r ../package; tar -xzf ../next.tgz -C ..");
        // Both packages can have the same version, and an upgrade need not change any resource.
        await owner.runs("diff -r ../package/dist node_modules/dockernet/dist");
        await owner.plain.runs("pulumi up --yes");

        assert.deepEqual(await processIds(hosts()), before);
        assert.equal(await visit(url), visits + 1);
        await conclusivePreview(() => owner.runs("pulumi preview --expect-no-changes"));
      } finally {
        await owner.remove();
      }
    });
  });

  describe("with the etcd lab", () => {
    const hosts = bareHostsOfSuite("bookworm");

    it("keep the processes of both members", async () => {
      const name = uniqueName("old");
      const clone = await checkOut(NEWEST.commit);
      try {
        clone.settle(name, { labs: ["etcd"], hosts: hosts().settings });
        await clone.shell(`npm start -- ${name}`);
        const before = await processIds(hosts());
        for (const ids of before) assert.match(ids, /^etcd \d+$/m);

        await clone.pull();
        assert.match(await clone.shell(`npm start -- ${name}`), /^[1-9]\d* passed, 0 failed$/m);

        assert.deepEqual(await processIds(hosts()), before);
        await conclusivePreview(() =>
          clone.shell(`npx pulumi preview --expect-no-changes -s ${name}`),
        );
      } finally {
        clone.remove();
      }
    });
  });
});
