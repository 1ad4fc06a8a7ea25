import assert from "node:assert/strict";
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CAUSES, NO_USER_RULES } from "../../support/explain/causes.ts";
import { buildFixture, type Fixture, fixtureIn } from "../../support/explain/fixture.ts";
import { itExplainsAndFixes } from "../../support/explain/mending.ts";
import {
  AT_A_PUBLISHED_PORT,
  itExplainsToEverySender,
} from "../../support/explain/publishedPort.ts";
import { SURPRISES } from "../../support/explain/surprises.ts";
import { scratchFolder } from "../../support/workshop.ts";
import type { World } from "../../support/world.ts";

/** Matches a suggested fix that mentions a mount and has no `>` redirection to overwrite a file. */
const ADVICE = /^[^>]*mount[^>]*$/;

describe("lab explain FROM TO[:PORT], in the cases that the gate does not run", function () {
  this.timeout(300_000);
  let world: World;
  let fixture: Fixture;

  before(async () => {
    ({ world, fixture } = await buildFixture());
  });
  after(() => world?.remove());

  it("does not run the user's .bashrc", async () => {
    const HOME = scratchFolder();
    writeFileSync(join(HOME, ".bashrc"), "sleep 5\n");
    await fixtureIn(world, { HOME, SHLVL: "0" }).isHealthy("api database:5432");
  });

  for (const cause of CAUSES.filter(({ isInGate }) => !isInGate))
    itExplainsAndFixes(() => fixture, cause);

  describe("at a published port", () => {
    before(() =>
      fixture.sh(
        "docker network create --subnet 172.30.6.0/24 --gateway 172.30.6.1 --opt com.docker.network.bridge.name=site0 site",
      ),
    );
    for (const fault of AT_A_PUBLISHED_PORT) itExplainsToEverySender(() => fixture, fault);
  });

  it("blames a native rule with an address set in a table of iptables only for the addresses in the set", async () => {
    await fixture.sh(`nft 'add set ip filter banned { type ipv4_addr; elements = { 192.0.2.77 } }'
      nft 'insert rule ip filter DOCKER-USER ip saddr @banned drop'`);
    try {
      await fixture.isHealthy("192.0.2.78 host:15432");
      const { title, fix = "" } = await fixture.finds("192.0.2.77 host:15432", "firewall-rule");
      assert.match(title, /@banned/);
      await fixture.sh(fix);
      await fixture.isHealthy("192.0.2.77 host:15432");
    } finally {
      await fixture.sh(`${NO_USER_RULES}; nft delete set ip filter banned`);
    }
  });

  it("reads a bind-mounted file as the container sees it, ignores a symlink at its source, and suggests no overwrite", async () => {
    const folder = scratchFolder();
    writeFileSync(join(folder, "resolv.conf"), "nameserver 192.0.2.2\n");
    writeFileSync(join(folder, "hosts"), "");
    writeFileSync(join(folder, "private"), "172.30.1.11 db host.docker.internal\n");
    await fixture.sh(
      `start one front - -v ${folder}/resolv.conf:/etc/resolv.conf:ro -v ${folder}/hosts:/etc/hosts`,
    );
    rmSync(join(folder, "hosts"));
    symlinkSync(join(folder, "private"), join(folder, "hosts"));
    assert.match(await fixture.names("one db", "name-server"), ADVICE);
    assert.match(await fixture.names("one host.docker.internal", "name-host"), ADVICE);
  });

  it("resolves a symlink in a bind-mounted /etc inside the container, not on the host", async () => {
    const folder = scratchFolder();
    mkdirSync(join(folder, "etc"));
    symlinkSync("/first", join(folder, "etc/resolv.conf"));
    writeFileSync(join(folder, "second"), "nameserver 127.0.0.11\n");
    await fixture.sh(`start one front - -v ${folder}/etc:/etc`);
    const relink = `mkdir -p ${folder}; echo nameserver 192.0.2.2 >${folder}/second; ln -sf ${folder}/second /etc/resolv.conf`;
    await fixture.sh(`docker exec one sh -ec '${relink}'`);
    assert.match(await fixture.names("one db", "name-server"), ADVICE);
  });

  for (const { what, breaks, undo, ask, last } of SURPRISES) {
    it(`${what}: exits with 1 and reports the last hop that the packet reached`, async () => {
      await fixture.sh(breaks);
      const { code, lost, text } = await fixture.explain(ask).finally(() => fixture.sh(undo));
      assert.deepEqual([code, lost?.last], [1, await fixture.sh(`echo "${last}"`)], text);
      await fixture.isHealthy(ask);
    });
  }

  it("sends no probe if a duplicate address would route it to another machine", async () => {
    const received = () => fixture.sh("ip netns exec wan nft list chain inet count c");
    await fixture.sh(
      "ip netns exec wan nft 'table inet count { chain c { type filter hook prerouting priority 0; ip protocol icmp counter; }; }'",
    );
    await fixture.sh("ip -n wan address add 198.51.100.2/32 dev lo");
    const before = await received();
    assert.equal((await fixture.explain("app left")).faults[0]?.id, "address-twice");
    assert.equal(await received(), before);
  });

  it("finds a firewall rule without tcpdump, and reports that tcpdump was unavailable", async () => {
    await fixture.sh("iptables -I DOCKER-USER -d 172.30.1.11 -j DROP");
    const hidden = `unshare --mount sh -c 'mount --bind /dev/null "$(command -v tcpdump)"; exec "$@"' sh`;
    const { faults, lost, text } = await fixture
      .explain("app db", hidden)
      .finally(() => fixture.sh("iptables -D DOCKER-USER 1"));
    assert.deepEqual([faults.map(({ id }) => id), lost], [["firewall-rule"], undefined]);
    assert.match(text, /^Not seen: .*tcpdump/m);
  });

  it("refuses an invalid sender or target with a one-line error and exit code 2", async () => {
    for (const words of [
      "nobody db",
      "app db:0",
      "app db:70000",
      "app 'a b'",
      "app gopher://db/",
      "app :::1",
      "192.0.2.1 db",
    ]) {
      assert.match(
        await fixture.sh(`lab explain ${words} 2>&1 || echo $?`),
        /^error: .*\n2$/,
        words,
      );
    }
  });
});
