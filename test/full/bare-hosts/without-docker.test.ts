import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import type { Finding } from "../../../components/internal/util/finding.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import { backupsFolder } from "../../../lab/operate/repair/members.ts";
import { messageOf, naming } from "../../support/assertions.ts";
import { makeEnvironment, recovers } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { etcdctl, freshPair } from "../../support/hosts/freshPair.ts";
import { shiftedDate, withWrongClock } from "../../support/hosts/wrongClock.ts";
import { unchanged } from "../../support/stacks/previews.ts";

const HOUR_SEC = 3_600;

/** Derives a second address for a host, for example 10.0.0.111 from 10.0.0.11. */
const otherAddress = (address: string): string => address.replace(/\d+$/, (last) => `1${last}`);
const placesAndIds = (findings: readonly Finding[]): string[] =>
  findings.map(({ on, id }) => `${on} ${id}`);
/** Returns the error of a failed `pulumi up`, without the progress lines that precede the error. */
const diagnostics = async (up: Promise<unknown>): Promise<string> =>
  (await messageOf(up)).split("Diagnostics:").at(-1) ?? "";

describe("the etcd lab on two Debian 12 hosts without Docker", function () {
  this.timeout(1_200_000);
  const pair = freshPair("bookworm", { hasMirror: true });
  const { hosts, lab } = pair;
  const install = (packages: string) =>
    hosts().on("h2", `apt-get -qq update; apt-get -qq install --no-install-recommends ${packages}`);
  const keptKey = () => hosts().on("h2", etcdctl("h2", "get --print-value-only kept"));
  const unit = (host: string) => `dockernet-etcd-${lab().named(host)}`;
  const certificateOfH1 = () => hosts().on("h1", `cat /etc/${unit("h1")}/now/cert.pem`);

  it("reports the clock skew and issues no certificates when the workstation's clock is two hours ahead", async () => {
    pair.settle(["etcd"]);
    await withWrongClock(lab(), 2 * HOUR_SEC, async (ahead) => {
      const findings: Finding[] = JSON.parse((await labCommand(ahead, "doctor", "--json")).stdout);
      assert.deepEqual(placesAndIds(findings.filter(({ level }) => level === "problem")), [
        "h1 clock",
        "h2 clock",
      ]);
      await assert.rejects(ahead.stack.up(), naming("clock of h1", "clock of h2", "timedatectl"));
    });
    const { deployment } = await lab().stack.exportStack();
    assert.doesNotMatch(JSON.stringify(deployment), /Command::etcd-(certificates|[^"]*h[12]@)/);
  });

  it("reports only h2 in the doctor and the preview when h2's clock is two hours behind", async () => {
    const date = "/usr/local/bin/date";
    await hosts().on(
      "h2",
      `cat >${date} <<'END'\n#!/bin/sh\n${shiftedDate(-2 * HOUR_SEC)}\nEND\nchmod +x ${date}`,
    );
    try {
      assert.deepEqual(placesAndIds(await pair.problems()), ["h2 clock"]);
      const refusal = await messageOf(lab().stack.preview());
      assert.deepEqual([...new Set(refusal.match(/clock of h\d/g))], ["clock of h2"]);
      assert.doesNotMatch(refusal, /serializing/);
    } finally {
      await hosts().on("h2", `rm ${date}`);
    }
  });

  it("advises the primary address when a host is configured with its secondary address, and finds no problem after that fix", async () => {
    const { settings } = hosts();
    for (const { name, address } of settings)
      await hosts().setAddresses(name, [address, otherAddress(address)]);
    const second = settings.map((host) => ({ ...host, address: otherAddress(host.address) }));
    lab().settle({ labs: ["etcd"], hosts: second });
    const problems = await pair.problems();
    assert.deepEqual(placesAndIds(problems), ["h1 source-address", "h2 source-address"]);
    assert.deepEqual(
      problems.map(({ fix }) => fix?.split(" ").at(-1)),
      settings.map(({ address }) => address),
    );
    // The next test brings the cluster up with the advised addresses.
    pair.settle(["etcd"]);
    assert.deepEqual(await pair.problems(), []);
  });

  it("deploys etcd and passes the lab's checks without installing Docker", async () => {
    pair.settle(["etcd"]);
    await pair.comesUp(7);
    assert.equal(await hosts().on("h1", "command -v docker dockerd || :"), "");
    for (const command of ["inspect", "doctor"])
      assert.equal((await labCommand(lab(), command)).code, 0, command);
  });

  it("restores etcd from a backup", () => pair.restoresBackup());

  it("keeps the certificates when they only seem not yet valid because the workstation's clock is two hours behind", () =>
    withWrongClock(lab(), -2 * HOUR_SEC, async (behind) => {
      await unchanged(behind);
      assert.equal((await labCommand(behind, "doctor")).code, 0);
    }));

  it("refuses to rotate certificates if the workstation's clock is two hours ahead, but accepts 30 minutes ahead or two hours behind", async () => {
    const first = await certificateOfH1();
    lab().settle({
      labs: ["etcd"],
      hosts: hosts().settings,
      etcd: { certificates: { rotation: "second" } },
    });
    await withWrongClock(lab(), 2 * HOUR_SEC, ({ stack }) =>
      assert.rejects(stack.up(), naming("clock of h1")),
    );
    assert.equal(await certificateOfH1(), first);
    await withWrongClock(lab(), HOUR_SEC / 2, ({ stack }) => stack.up());
    const second = await certificateOfH1();
    pair.settle(["etcd"]);
    await withWrongClock(lab(), -2 * HOUR_SEC, ({ stack }) => stack.up());
    assert.equal(new Set([first, second, await certificateOfH1()]).size, 3);
    assert.equal(await keptKey(), "yes");
  });

  it("shows etcd's log line when the CA is not yet valid, and replaces the CA without losing data once the clock is correct", async () => {
    // With drift probes disabled, `up` does not compare the clocks and so issues the invalid CA.
    await lab().stack.setConfig("dockernet:probes", { value: "false" });
    const said = await withWrongClock(lab(), 2 * HOUR_SEC, ({ stack }) =>
      diagnostics(stack.up({ replace: ["**Command::etcd-certificates"] })),
    );
    assert.equal(said.match(/x509: .*not yet valid/g)?.length, 1, said);
    assert.match(said, /Fix: .*timedatectl/);
    assert.doesNotMatch(said, /lab recover/);
    pair.settle(["etcd"]);
    assert.deepEqual(placesAndIds(await pair.problems()), [
      "h1 etcd-quorum",
      "h1 certificates",
      "h2 certificates",
    ]);
    await pair.comesUp(7);
    assert.equal(await keptKey(), "yes");
  });

  it("shows etcd's log line when peers connect from the wrong source address, and regains quorum with the routes that `up` and the doctor advise", async () => {
    for (const { name, address } of hosts().settings) {
      await hosts().setAddresses(name, [otherAddress(address), address]);
      await hosts().on(name, `systemctl restart --no-block ${unit(name)}`);
    }
    const said = await diagnostics(lab().stack.up());
    const source = otherAddress(hosts().settings[1]?.address ?? "");
    assert.deepEqual(
      said.match(/(?<=x509: certificate is valid for .* not )[\d.]+/g),
      [source],
      said,
    );
    await hosts().on("h2", /ip route replace .*/.exec(said)?.[0] ?? assert.fail(said));

    const remaining = (await pair.problems()).filter(({ id }) => id === "source-address");
    assert.deepEqual(placesAndIds(remaining), ["h1 source-address"]);
    await hosts().on("h1", remaining[0]?.fix?.replace("on h1: ", "") ?? "");
    await pair.comesUp(7);
    assert.deepEqual(await pair.problems(), []);
    for (const { name, address } of hosts().settings) await hosts().setAddresses(name, [address]);
  });

  it("keeps Debian's etcd.service masked when the package is reinstalled, and reclaims port 2379 if that unit was unmasked and started", async () => {
    await install("--reinstall etcd-server");
    assert.equal(await hosts().on("h2", "systemctl is-enabled etcd || :"), "masked");
    await hosts().on(
      "h1",
      `systemctl stop ${unit("h1")}; systemctl unmask etcd; systemctl enable --now etcd
      systemctl start --no-block ${unit("h1")}`,
    );
    const taken = (await pair.problems()).find(({ id }) => id === "etcd-ports");
    assert.match(taken?.what ?? "", /2379.* etcd\.service/);
    await lab().stack.up();
    await pair.survivesReboot();
    assert.equal(await hosts().on("h1", etcdctl("h1", "get --print-value-only kept")), "yes");
  });

  it("refuses a second environment with the same ports, names the owning environment, and leaves the hosts unchanged", async () => {
    const [first, other] = hosts().settings;
    const second = await makeEnvironment({
      labs: ["etcd"],
      hosts: [first, { ...other, name: "renamed" }],
    });
    const state = () =>
      Promise.all(
        ["h1", "h2"].flatMap((name) => [hosts().contents(name), hosts().on(name, "pidof etcd")]),
      );
    const before = await state();
    try {
      const problems = (await runDoctor(second.name, second.env)).filter(
        ({ level }) => level === "problem",
      );
      assert.deepEqual(
        problems.map(({ on, id, what }) => [on, id, what.includes(lab().name)]),
        [
          ["h1", "etcd-owner", true],
          ["renamed", "etcd-owner", true],
        ],
      );
      await assert.rejects(
        second.stack.up(),
        naming("etcd.clientPort", "etcd.peerPort", lab().name),
      );
    } finally {
      await second.remove();
    }
    assert.deepEqual(await state(), before);
  });

  it("refuses to start a new cluster when one member is replaced while the other is stopped, and `lab recover --from` keeps the data", async () => {
    await hosts().on(
      "h1",
      `systemctl mask --runtime --now ${unit("h1")}; systemctl stop ${unit("h1")}`,
    );
    await lab().stack.setConfig("dockernet:probes", { value: "false" });
    await assert.rejects(
      lab().stack.up({ replace: [`**Command::etcd-${lab().named("h2")}@h2`] }),
      /--from \S*h1/,
    );
    assert.equal(await hosts().on("h2", "pidof etcd || :"), "");
    await hosts().on("h1", `systemctl unmask --runtime ${unit("h1")}`);
    pair.settle(["etcd"]);
    const { stdout, stderr } = await labCommand(lab(), "recover", "--from", "h1", "--yes");
    rmSync(backupsFolder(lab().name), { recursive: true, force: true });
    assert.match(stdout, / recovered: 7 passed/, stdout + stderr);
    assert.equal(await keptKey(), "yes");
  });

  it("advises ufw rules that admit only the peer when ufw blocks etcd's ports, and recovers with those rules", async () => {
    await install("ufw");
    await hosts().on(
      "h2",
      "sed -i s/^IPV6=yes/IPV6=no/ /etc/default/ufw; ufw logging off; ufw allow 22/tcp; ufw --force enable",
    );
    await hosts().on("h2", `systemctl restart --no-block ${unit("h2")}`);
    const fixes = (await pair.problems())
      .filter(({ id }) => id === "peer-port")
      .map(({ fix = "" }) => fix);
    const peer = hosts().settings[0]?.address;
    const commands = [2379, 2380].map(
      (port) => `on h2: ufw prepend allow from ${peer} to any port ${port} proto tcp`,
    );
    assert.deepEqual(fixes, commands);
    const { stdout } = await labCommand(lab(), "explain", "9.3-health-h1", "--json");
    const faults: { id: string; fix: string }[] = JSON.parse(stdout).faults;
    assert.deepEqual(
      faults.filter(({ id }) => id.startsWith("firewall")).map(({ fix }) => fix),
      commands,
    );
    for (const fix of fixes) await hosts().on("h2", fix.replace("on h2: ", ""));
    await recovers(lab(), 60_000);
  });

  it("fails `preview --expect-no-changes` with a quorum drift while the peer port 2380 is blocked", async () => {
    const rule = (verb: string) =>
      hosts().on(
        "h2",
        `for chain in INPUT OUTPUT; do iptables ${verb} $chain -p tcp --dport 2380 -j DROP; done`,
      );
    await rule("--insert");
    await assert
      .rejects(lab().stack.preview({ expectNoChanges: true }), /drift: .*quorum.*2380/)
      .finally(() => rule("--delete"));
    await recovers(lab(), 60_000);
  });

  it("keeps etcd's data when switching to the overlay lab, even if a host loses power while installing Docker", async () => {
    await hosts().on("h2", "ufw disable");
    pair.settle(["overlay"]);
    const interrupted = lab()
      .stack.up()
      .catch(() => undefined);
    await hosts().on(
      "h1",
      "until grep -qs docker.io /var/lib/dockernet-packages/unfinished && pidof dpkg; do sleep 0.1; done",
    );
    await hosts().cutPower("h1");
    await hosts().start("h1");
    await interrupted;
    await pair.comesUp(21);
    assert.equal(await keptKey(), "yes");
    await lab().stack.destroy();
    await pair.isBare("h1");
  });
});
