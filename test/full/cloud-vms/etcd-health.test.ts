import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { EtcdCluster } from "../../../components/index.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { curl, etcdOnVms, PREVIEW, UP } from "../../support/etcd/onVms.ts";
import { etcdctl, freshPair } from "../../support/hosts/freshPair.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { ETCD_VMS } from "../../support/vms/project.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("the verdict on an etcd pair in a user's program", function () {
  this.timeout(900_000);
  this.bail(true);
  const etcd = etcdOnVms(ETCD_VMS, "trixie");
  const { project, on, ask } = etcd;
  const LARGE_WRITE = `head -c 1000000 /dev/zero | tr '\\0' x | (${etcdctl("e1", "put large")})`;
  const fill = async () => {
    await on("e1", `while ${LARGE_WRITE} 2>/dev/null; do :; done`);
    await eventually(async () => assert.match(await ask("e1", "alarm list"), /NOSPACE/), 5000);
  };

  it("is drift and fails up at the quota, until the user follows the advice to compact", async () => {
    project().edit({ flags: { "quota-backend-bytes": "8388608" } });
    await project().runs(UP);
    await fill();
    assert.match(await project().refusal(PREVIEW), /drift: .*NOSPACE/);
    await etcd.recover(await project().refusal(UP));
    await on("e1", LARGE_WRITE);
    await etcd.assertHealthy();
  });

  it("lets the update to the suggested quota pass, which ends the alarm", async () => {
    await fill();
    etcd.followFlag(await project().refusal(UP), "quota-backend-bytes");
    await project().runs(UP);
    await on("e1", LARGE_WRITE);
    await etcd.assertHealthy();
  });

  it("names both members if one has another value, and goes on with the chosen member", async () => {
    await etcd.write("e1", "value", "genuine-value");
    await etcd.whileStopped("e1", "sed -i s/genuine-value/damaged-value/g data/member/snap/db");
    await etcd.awaitQuorum("e1");
    assert.equal((await project().tries("npx dockernet recover --yes")).code, 1);
    const refusal = await project().refusal(UP);
    assert.match(refusal, /data of e2 .* data of e1 .*continueFrom: "e1"/s);
    await etcd.choose(refusal, "e2");
    await etcd.assertEverywhere("value", "genuine-value");
  });

  it("ends the alarm CORRUPT once the user has followed both fixes", async () => {
    await etcd.whileStopped("e2", "sed -i s/genuine-value/damaged-value/g data/member/snap/db");
    await etcd.awaitQuorum("e2");
    const alarm = JSON.stringify({ action: "ACTIVATE", alarm: "CORRUPT", memberID: "1" });
    await on("e1", curl("e1", "/v3/maintenance/alarm", `--data '${alarm}'`));
    naming('continueFrom: "e1"', "CORRUPT")({ message: await project().refusal(UP) });
    project().edit({ continueFrom: "e1" });
    await etcd.recover(await project().refusal(UP));
    project().edit({ continueFrom: undefined });
    await project().runs(UP);
    await etcd.assertEverywhere("value", "genuine-value");
    await etcd.assertHealthy();
  });

  it("says that etcd cannot use a member's data, and names the other member to continue from", async () => {
    await etcd.whileStopped(
      "e1",
      "dd if=/dev/zero of=data/member/snap/db bs=4k count=2 conv=notrunc",
    );
    const refusal = await project().refusal(UP);
    assert.match(refusal, /member e1: .*\(invalid database\)/);
    assert.doesNotMatch(refusal, /continueFrom: "e1"/);
    await etcd.choose(refusal, "e2");
    await etcd.assertEverywhere("value", "genuine-value");
  });

  it("restarts no member for a rotation under authentication, until the user grants the role", async () => {
    await ask("e1", "user add root:secret");
    await ask("e1", "auth enable 2>&1");
    const before = await etcd.starts();
    project().edit({ rotation: "2" });
    const refusal = await project().refusal(UP);
    assert.deepEqual(await etcd.starts(), before);
    await etcd.follow(refusal, "export ETCDCTL_PASSWORD=secret");
    await project().runs(UP);
    for (const start of await etcd.starts()) assert.ok(!before.includes(start));
    await etcd.assertHealthy();
  });

  it("removes the members although the database is full", async () => {
    await fill();
    await etcd.remove();
    await project().leavesNothing();
  });
});

describe("the lab etcd beside a program's cluster on the same hosts", function () {
  this.timeout(900_000);
  const pair = freshPair("trixie");
  const { hosts, lab } = pair;

  /** The members' names sort after those of the lab's members. */
  async function neighborProgram(): Promise<void> {
    const members = hosts().settings.map(({ name, address, user, hostKey, keyFile, sudo }) => {
      const privateKey = readFileSync(keyFile, "utf8");
      const connection = { host: address, user, hostKey, privateKey };
      const host = { kind: "ssh", connection, sudo } as const;
      return { memberName: `zz-${name}`, address, host, clientPort: 2479, peerPort: 2480 };
    });
    new EtcdCluster("neighbor", { members });
  }

  async function assertRecoveryIsRefused(from: string, reason: RegExp): Promise<void> {
    const { code, stderr } = await labCommand(lab(), "recover", "--from", from, "--yes");
    assert.equal(code, 2, stderr);
    assert.match(stderr, reason);
  }

  it("passes verify and doctor, and refuses recover --from with a quorum and with a member that cannot be read", async () => {
    pair.settle(["etcd"]);
    await lab().stack.up();
    const neighbor = await inlineStack("neighbor", "prod", scratchFolder());
    await neighbor.up({ program: neighborProgram });
    const member = `dockernet-${lab().name}-h1`;

    for (const verb of ["verify", "doctor", "inspect"]) {
      const { code, stdout, stderr } = await labCommand(lab(), verb);
      assert.equal(code, 0, stdout + stderr);
    }
    for (const name of ["h1", member]) {
      const { stdout } = await labCommand(lab(), "explain", `member:${name}`, "--json");
      assert.deepEqual(JSON.parse(stdout).faults, []);
      await assertRecoveryIsRefused(name, /has a quorum/);
    }

    const signal = (name: string) =>
      hosts().on("h1", `systemctl kill --signal ${name} dockernet-etcd-${member}`);
    await signal("STOP");
    await assertRecoveryIsRefused("h2", /cannot tell .* h1/).finally(() => signal("CONT"));
  });
});
