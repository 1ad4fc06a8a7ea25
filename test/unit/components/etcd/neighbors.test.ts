import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { fakePrograms } from "../../fakes.ts";

const MEMBER = new URL("../../../../components/etcd/scripts/member.sh", import.meta.url);
const VARIABLES = {
  NAME: "a",
  ADDRESS: "127.0.0.1",
  CLIENT_PORT: "2379",
  PEER_PORT: "2380",
  TOKEN: "t",
  OWNER: "p/mine",
};
const PATHS = `STATE=./dockernet-etcd-a PRIVATE=./private/dockernet-etcd-a LEDGER=. MASK_RECORD=record
  UNIT_OVERRIDE=override PACKAGED_SETTINGS=settings PACKAGED_DATA=default`;
/** A fake systemctl that manages a single unit and keeps the unit's state in files. */
const SYSTEMCTL = `case $1 in
  show) cat active ;;
  is-enabled) if [ -L override ]; then echo masked; else cat enabled; fi ;;
  stop) echo inactive >active ;;
  disable) echo disabled >enabled ;;
  mask) ln -s /dev/null override ;;
  unmask) rm override ;;
  esac`;

type Files = Readonly<Record<string, string>>;

/** Creates a fake host for the etcd member `a`, in a folder that contains `files`. */
function host(files: Files) {
  const { folder, program, sh } = fakePrograms();
  const path = (name: string): string => join(folder, name);
  const all = {
    active: "inactive",
    enabled: "disabled",
    "dockernet-etcd-a/bootstrap": "",
    ...files,
  };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), `${text}\n`);
  }
  utimesSync(path("dockernet-etcd-a/bootstrap"), 1000, 1000);
  program("systemctl", SYSTEMCTL);
  const run = (script: string) =>
    sh(
      etcdScriptText(
        MEMBER,
        `cd ${folder}; ${PATHS}\ncall_etcdctl() { cat answer; }\n${script}`,
        VARIABLES,
      ),
    );
  const unitAfter = (script: string): string => {
    const { status, stdout, stderr } = run(`${script}; print_packaged_enablement`);
    assert.equal(status, 0, stderr);
    return `${stdout.trim()} ${readFileSync(path("active"), "utf8").trim()}`;
  };
  return { path, run, unitAfter };
}

describe("the systemd unit of the distribution's etcd package", () => {
  const running = { active: "active", enabled: "enabled", "dockernet-etcd-a/data/member/wal": "" };
  const stray = { ...running, installed: "etcd-server", "default/db": "" };
  const settings = "ETCD_NAME=theirs";

  const cases: readonly (readonly [string, Files, string, string])[] = [
    ["unused", {}, "masked inactive", "disabled inactive"],
    ["only stopped", { enabled: "enabled" }, "masked inactive", "enabled inactive"],
    [
      "started by an upgrade of the package that dockernet installed",
      stray,
      "masked inactive",
      "disabled inactive",
    ],
    ["started by the host's owner", running, "enabled active", "enabled active"],
    ["configured by the host's owner", { ...stray, settings }, "enabled active", "enabled active"],
    [
      "configured by the host's owner, but stopped",
      { enabled: "enabled", settings },
      "enabled inactive",
      "enabled inactive",
    ],
    [
      "replaced by the host's owner",
      { override: "[Unit]" },
      "disabled inactive",
      "disabled inactive",
    ],
  ];
  for (const [what, files, beside, after] of cases) {
    it(`is ${beside} while a member exists and ${after} afterwards, if it was ${what}`, () => {
      const { unitAfter } = host(files);
      assert.deepEqual(
        [unitAfter("keep_packaged_unit_off"), unitAfter("unmask_packaged_unit")],
        [beside, after],
      );
    });
  }

  it("stays masked if the host's owner masked it", () => {
    assert.equal(
      host({}).unitAfter("systemctl mask; keep_packaged_unit_off; unmask_packaged_unit"),
      "masked inactive",
    );
  });

  it("is left alone if the member uses other ports", () => {
    assert.equal(
      host(stray).unitAfter("CLIENT_PORT=12379 PEER_PORT=12380; keep_packaged_unit_off"),
      "enabled active",
    );
  });

  it("has its data deleted only if the data is newer than the member and never held a key", () => {
    const keepsData = (answer: string, createdSec: number): boolean => {
      const { path, unitAfter } = host({ ...stray, answer });
      utimesSync(path("default"), createdSec, createdSec);
      unitAfter("keep_packaged_unit_off");
      return existsSync(path("default"));
    };
    const status = (revision: number, index: number) =>
      `"Revision" : ${revision}\n"RaftIndex" : ${index}\n"RaftTerm" : 2`;
    assert.equal(keepsData(status(1, 4), 2000), false);
    assert.equal(keepsData(status(1, 4), 500), true);
    assert.equal(keepsData(status(12, 15), 2000), true);
    assert.equal(keepsData(status(1, 5), 2000), true, "a user or a v2 key");
    assert.equal(keepsData("", 2000), true);
  });

  it("is masked during an installation, and unmasked when a failed installation is undone", () => {
    const { run, unitAfter } = host({ unfinished: "" });
    assert.equal(
      run("ensure_programs() { print_packaged_enablement; exit 1; }; install_package").stdout,
      "masked\n",
    );
    assert.equal(unitAfter("unmask_packaged_unit"), "disabled inactive");
  });

  it("is skipped without an error on a host that has no systemctl", () => {
    const without = `has_program() { false; }; is_booted_with_systemd() { false; }
      systemctl() { return 127; }; ensure_programs() { :; }`;
    assert.equal(
      host({ unfinished: "" }).run(
        `${without}; keep_packaged_unit_off; install_package; unmask_packaged_unit`,
      ).status,
      0,
    );
  });
});

describe("an etcd member", () => {
  it("counts as running while it waits for a quorum, but not while it is in a crash loop", () => {
    const runs = (pid: string): boolean =>
      host({ active: "activating" }).run(
        `next=7; sleep() { next=8; }; print_main_pid() { echo ${pid}; }; is_etcd_running`,
      ).status === 0;
    assert.deepEqual(["7", "0", "$next"].map(runs), [true, false, false]);
  });

  it("counts as drifted if it reports no leader, but not if it does not respond", () => {
    const probe = (answer: string) =>
      host({ answer }).run("ELECTION_SEC=0; drifted() { exit 7; }; read_own_urls; holds_quorum")
        .status;
    assert.deepEqual(['"Leader" : 105', '"Leader" : 0', ""].map(probe), [0, 7, 1]);
  });

  const other = (name: string, port: number): Files => ({
    [`dockernet-etcd-${name}/owner`]: "p/fir\u001bst",
    [`dockernet-etcd-${name}/arguments`]: `--listen-client-urls https://127.0.0.1:${port} --enable-v2`,
  });

  it("is refused, naming the owner, if another environment's stopped member has its name or port", () => {
    for (const files of [other("a", 12379), other("b", 2379)]) {
      const { status, stderr } = host(files).run("check_owner");
      assert.deepEqual([status, stderr.includes("p/first")], [1, true]);
    }
  });

  const running = { active: "active", "dockernet-etcd-a/token": "t" };
  const ownerless = (peerUrl: string): Files => ({
    "dockernet-etcd-b/token": "theirs",
    "dockernet-etcd-b/stack": "p/prod",
    "dockernet-etcd-b/arguments": `--listen-peer-urls ${peerUrl} --initial-cluster c=https://127.0.0.1:2380`,
  });

  it("is refused a new port of another stack's member, also with data and without owners", () => {
    for (const [files, holder] of [
      [other("b", 2379), "p/first"],
      [other("b", 2380), "p/first"],
      [ownerless("https://127.0.0.1:2379"), "p/prod"],
      [{ ...ownerless("http://127.0.0.1:2380"), "dockernet-etcd-b/stack": "" }, "theirs"],
    ] as const) {
      const { status, stderr } = host({ ...running, ...files }).run("OWNER=; check_owner");
      assert.deepEqual([status, stderr.includes(holder)], [1, true], stderr);
    }
  });

  it("is refused the metrics port of another stack's stopped member, and its ports for the metrics", () => {
    const metrics = { "dockernet-etcd-b/arguments": "--listen-metrics-urls http://127.0.0.1:9000" };
    for (const files of [other("b", 9000), { ...other("b", 1), ...metrics }]) {
      const { status, stderr } = host(files).run("METRICS_PORT=9000; check_owner");
      assert.deepEqual([status, stderr.includes("p/first")], [1, true], stderr);
    }
  });

  it("keeps a port that it has, and shares a peer port with a member on another address", () => {
    const own = { "dockernet-etcd-a/arguments": "--listen-client-urls https://127.0.0.1:2379" };
    for (const files of [{ ...own, ...other("b", 2379) }, ownerless("https://10.0.0.9:2380")])
      assert.equal(host({ ...running, ...files }).run("check_owner").status, 0);
  });

  for (const [address, isTaken] of [
    ["127.0.0.1", true],
    ["0.0.0.0", true],
    ["*", true],
    ["[::ffff:127.0.0.1]", true],
    ["[::]", false],
    ["127.0.0.53%lo", false],
  ] as const) {
    it(`that runs is ${isTaken ? "refused" : "given"} a port on which a process listens at ${address}`, () => {
      const line = `LISTEN 0 511 ${address}:2379 0.0.0.0:* users:(("node",pid=${process.pid},fd=3))`;
      const fakes = `ss() { echo '${line}'; }; print_main_pid() { echo 1; }`;
      const { status, stderr } = host(running).run(`${fakes}; check_ports`);
      assert.deepEqual([status !== 0, stderr.includes(`${process.pid}`)], [isTaken, isTaken]);
    });
  }

  it("is accepted beside a member on other ports, or under a new owner if the token matches", () => {
    for (const files of [
      other("b", 23790),
      { ...other("a", 2379), "dockernet-etcd-a/token": "t" },
    ]) {
      assert.equal(host(files).run("check_owner").status, 0);
    }
  });
});

describe("an installation of etcd's package that did not finish", () => {
  /**
   * Returns the packages that the next run installs when that run needs only programs that the host
   * already has.
   */
  function installedNext(files: Files): string {
    const fakeApt =
      'dpkg() { :; }; update_apt_lists() { :; }; apt_get() { :; }; install_packages() { echo "$*"; }';
    const { run } = host({
      unfinished: "etcd-server etcd-client",
      "needs.engine": "docker.io",
      ...files,
    });
    const { status, stdout, stderr } = run(`${fakeApt}; ensure_programs etcd sh:dash`);
    assert.equal(status, 0, stderr);
    return stdout.trim();
  }

  it("is resumed if the run was interrupted, which leaves the unit masked", () => {
    assert.equal(
      installedNext({ "needs.etcd": "etcd-server\netcd-client" }),
      "etcd-server etcd-client",
    );
  });

  it("is not resumed after a rollback, because the unmasked unit would take the member's port", () => {
    assert.equal(installedNext({}), "");
  });
});
