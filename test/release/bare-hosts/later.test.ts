import assert from "node:assert/strict";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { readableKey } from "../../../lab/etcd/keys.ts";
import { readBackup } from "../../../lab/etcd/readBackup.ts";
import { backupsFolder } from "../../../lab/operate/repair/members.ts";
import { DUPLICATE_LABEL } from "../../../lab/verify/checks/duplicates.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { listOf, messageOf } from "../../support/assertions.ts";
import { failures, recovers } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { assertSameData } from "../../support/etcd/sameData.ts";
import { etcdctl, freshPair } from "../../support/hosts/freshPair.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("the life cycle of the overlay lab on two Debian 13 hosts with an MTU of 1460", function () {
  this.timeout(1_200_000);
  const pair = freshPair("trixie", { mtu: 1460 });
  const { hosts, lab } = pair;
  // Install etcd from an archive. The archive's programs are symlinked into /usr/local/bin, which
  // is not on sudo's PATH on these hosts.
  const settle = (overlay?: object) =>
    pair.settle(["overlay"], { archive: pair.etcd(), ...overlay });
  const inProject = (program: string, ...args: string[]) =>
    run(program, args, { cwd: PROJECT, env: lab().env });
  const start = () => inProject(process.execPath, "lab/start.ts", lab().name);
  const npxPulumi = (...args: string[]) =>
    inProject("npx", "pulumi", ...args, "--yes", "--skip-preview", "-s", lab().name);
  const mtu = () =>
    hosts().on("h1", `docker exec ${lab().named("test12")} cat /sys/class/net/eth0/mtu`);
  after(() => rmSync(backupsFolder(lab().name), { recursive: true, force: true }));

  it("lab doctor accepts a host without ping, which up will install", async () => {
    settle();
    const [found] = (await pair.doctor()).filter(({ id, on }) => id === "mtu" && on === "h1");
    assert.equal(found?.level, "ok");
    assert.match(found.what, /\bping\b/);
  });

  it("npm start installs no engine from an archive with a wrong checksum, and ends with the error", async () => {
    const sum = "0".repeat(64);
    settle({ engine: { ...pair.engine(), sha256: { amd64: sum, arm64: sum } } });
    const { stdout } = await start().then(
      () => assert.fail("the start succeeded"),
      (error) => error,
    );
    assert.ok(stdout.includes(`expected ${sum}`), stdout);
    assert.match(stdout.trim().split("\n").at(-1), /up failed/);
    assert.equal(await hosts().on("h1", "command -v dockerd || :"), "");
  });

  it("passes all checks after the first update, with an overlay MTU 50 bytes below the hosts' MTU", async () => {
    settle();
    await pair.comesUp(21);
    assert.equal(await mtu(), "1410");
  });

  it("passes all checks after both hosts have rebooted", () => pair.survivesReboot());

  it("applies the MTU from the settings, and consistently fails the full-size packet checks if it is too large", async () => {
    settle({ mtu: 1500 });
    await lab().stack.up();
    for (const _ of [1, 2])
      assert.deepEqual(failures(await lab().verify()), ["9.8-full-test12", "9.8-full-test13"]);
    settle();
    await lab().stack.up();
    assert.equal(await mtu(), "1410");
  });

  it("reports a powered-off host and the lost quorum, and does not report the other host as slow", async () => {
    await hosts().stop("h2");
    const problems = await pair.problems();
    const recovered = await labCommand(lab(), "recover", "--yes");
    await hosts().start("h2");
    assert.deepEqual(
      problems.map(({ on, id }) => `${on} ${id}`),
      ["h1 etcd-quorum", "h2 ssh"],
    );
    for (const text of [problems[0]?.what ?? "", recovered.stdout]) assert.match(text, /h2 is off/);
    await recovers(lab(), 180_000);
  });

  it("removes the duplicate that a check has left while the engine restarted", async () => {
    const image = "$(docker images --quiet | head -n 1)";
    await hosts().on(
      "h2",
      `docker create --label ${DUPLICATE_LABEL} --name ${lab().named("test12")} ${image} true`,
    );
    assert.deepEqual(failures(await lab().verify()), []);
    assert.equal(await hosts().on("h2", "docker ps --all --quiet --filter name=test12"), "");
  });

  it("uses the new SSH login from the settings for npm start, refresh and up after a host's login changes", async () => {
    const container = () => hosts().on("h2", "docker ps --quiet");
    const before = await container();
    for (const command of [start, () => npxPulumi("refresh"), () => lab().stack.up()]) {
      await hosts().changeLogin("h2");
      settle();
      await command();
    }
    assert.equal(await container(), before);
    await unchanged(lab());
  });

  it("suggests lab recover --from in every error after a host is rebuilt, and that command keeps etcd's keys", async () => {
    await hosts().on("h1", etcdctl("h1", "put kept yes"));
    await hosts().rebuild("h2");
    settle();
    // The command takes the name of the host, or of the member.
    const command = new RegExp(`npx lab recover ${lab().name} --from (h1|${lab().named("h1")})`);

    const file = join(scratchFolder(), "etcd.tar");
    const backup = await labCommand(lab(), "backup", file);
    assert.equal(backup.code, 1, backup.stderr);
    const keys = await listOf((await readBackup(file)).keys());
    assert.ok(keys.map(readableKey).includes('"kept"'));
    assert.match(backup.stderr, /doubtful/);
    const told = {
      backup: backup.stdout,
      doctor: JSON.stringify(await pair.problems()),
      recover: (await labCommand(lab(), "recover", "--yes")).stdout,
      up: await messageOf(lab().stack.up()),
    };
    for (const [who, text] of Object.entries(told)) assert.match(text, command, `${who}: ${text}`);
    assert.equal(await hosts().on("h2", "pidof etcd || :"), "");

    const continued = await labCommand(lab(), "recover", "--from", "h1", "--yes");
    assert.match(
      continued.stdout,
      / recovered: 21 passed, 0 failed/,
      continued.stdout + continued.stderr,
    );
    assert.ok(existsSync(backupsFolder(lab().name)));
    assert.equal(await hosts().on("h2", etcdctl("h2", "get --print-value-only kept")), "yes");
    await assertSameData(["h1", "h2"], hosts().on);
    await unchanged(lab());
    assert.equal((await labCommand(lab(), "recover", "--from", "h1", "--yes")).code, 2);
  });

  it("destroys with the new SSH login from the settings, and keeps an engine that holds a user's volume", async () => {
    await hosts().on("h2", "docker volume create theirs");
    await hosts().changeLogin("h1");
    settle();
    assert.match(await npxPulumi("destroy"), /volume theirs/);
    await hosts().on("h1", "rm /etc/ssh/sshd_config.d/port.conf");
    await pair.isBare("h1");
    assert.equal(await hosts().on("h2", "docker volume ls --quiet"), "theirs");
  });
});
