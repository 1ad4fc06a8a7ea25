import assert from "node:assert/strict";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { scratchFolder } from "../../../support/workshop.ts";
import { fakePrograms } from "../../fakes.ts";

const MEMBER = new URL("../../../../components/etcd/scripts/member.sh", import.meta.url);
const BACKUP = new URL("../../../../lab/etcd/backup.sh", import.meta.url);
const RESTORE = new URL("../../../../lab/etcd/restore.sh", import.meta.url);

const PARTIAL_COPY = '/bin/cp "$@"; find "$3" -name 0.wal -delete; exit 1';
const JOIN_SURVIVOR =
  "find_cluster() { :; }; join_cluster() { echo joined >$STATE/joined; }; join_anew";
const BACK_UP = 'stop_and_back_up "$ALONE"';
const LOG = "member/wal/0.wal";

/**
 * Creates a fake etcd member with data in a scratch folder. `programs` maps the name of each fake
 * host program to its shell code.
 */
function member(script: URL, programs: Readonly<Record<string, string>>) {
  const { program, sh } = fakePrograms();
  const state = scratchFolder();
  for (const [name, text] of Object.entries({
    systemctl: '[ "$1" = show ] && echo inactive',
    // Passes the check for a network namespace, and starts no etcd.
    unshare: '[ "$2" = nsenter ]',
    ...programs,
  }))
    program(name, text);
  for (const folder of ["wal", "snap"])
    mkdirSync(join(state, "data/member", folder), { recursive: true });
  writeFileSync(join(state, "data", LOG), "all writes");
  const paths = `STATE=${state} DATA=${state}/data ASIDE=${state}/aside NOTE=${state}/note`;
  const variables = { NAME: "of-a-test", ALONE: "other lost", SOURCE: "package", BACKUP: "id" };
  return {
    state,
    program,
    run: (verb: string, more = {}) =>
      sh(etcdScriptText(script, `${paths}\n${verb}`, { ...variables, ...more })).status,
    logIn: (folder: string) => readFileSync(join(state, folder, LOG), "utf8"),
    write: (text: string) => writeFileSync(join(state, "data", LOG), text),
    copies: () => readdirSync(state).filter((name) => name.startsWith("data.")),
    /** Moves a folder of the member to another disk, leaves a link, and returns the new path. */
    link(folder: string): string {
      const target = join(scratchFolder(), "moved");
      renameSync(join(state, folder), target);
      symlinkSync(target, join(state, folder));
      return target;
    },
  };
}

describe("the data of an etcd member", () => {
  it("is not moved aside for a restore if pidof cannot tell whether etcd is running", () => {
    const { state, program, run } = member(RESTORE, { pidof: "exit 127" });
    const JOIN = "fetch_data() { exit 0; }; join";
    assert.notEqual(run(JOIN), 0);
    assert.deepEqual(readdirSync(state), ["data"]);
    program("pidof", "exit 1");
    assert.equal(run(JOIN), 0);
    assert.deepEqual(readdirSync(state), ["aside"]);
  });

  for (const file of ["wal", ".snap"]) {
    it(`gives no backup if the copy of ${file} fails`, () => {
      const { state, run } = member(BACKUP, { cp: `case "$*" in *${file}*) exit 1 ;; esac` });
      writeFileSync(join(state, "data/member/snap/0.snap"), "");
      const stubs = "WORK=$STATE/work; settle() { :; }; save() { :; }";
      assert.equal(run(`${stubs}; copy || exit 9`), 1);
    });
  }

  it("is fully copied before a forced new cluster, even after an interrupted copy", () => {
    const { program, run, logIn } = member(MEMBER, { cp: PARTIAL_COPY });
    assert.notEqual(run("rm() { :; }; restart_as_only_member"), 0);
    program("cp", 'exec /bin/cp "$@"');
    run("restart_as_only_member");
    assert.equal(logIn("data.before-lost"), "all writes");
  });

  it("is served again, without a partial copy beside it, if the disk is too full for the copy", () => {
    const { state, program, run, logIn, copies } = member(MEMBER, { cp: PARTIAL_COPY });
    program(
      "systemctl",
      `case $1 in show) echo 0 ;; start | stop) echo $1 >>${state}/calls ;; esac`,
    );
    assert.equal(run("UNIT_FILE=$STATE/unit; : >$UNIT_FILE; restart_as_only_member"), 1);
    assert.equal(readFileSync(join(state, "calls"), "utf8"), "stop\nstart\n");
    assert.deepEqual([copies(), logIn("data")], [[], "all writes"]);
  });

  it("is served again without systemd if the copy fails", () => {
    const { state, run } = member(MEMBER, { cp: PARTIAL_COPY });
    assert.equal(
      run("SUPERVISOR=nohup; start_nohup() { : >$STATE/started; }; restart_as_only_member"),
      1,
    );
    assert.ok(existsSync(join(state, "started")));
  });

  it("is copied and then wiped before the member joins anew", () => {
    const { state, run, logIn, copies } = member(MEMBER, {});
    assert.equal(run(JOIN_SURVIVOR), 0);
    assert.equal(existsSync(join(state, "data/member")), false);
    assert.deepEqual(copies().map(logIn), ["all writes"]);
  });

  for (const [program, text] of Object.entries({ cp: PARTIAL_COPY, sync: "exit 1" })) {
    it(`stays, and the member does not join anew, if ${program} finds the disk full`, () => {
      const { state, run, logIn } = member(MEMBER, { [program]: text });
      assert.equal(run(`start_as_before() { :; }; ${JOIN_SURVIVOR}`), 1);
      assert.deepEqual([readdirSync(state), logIn("data")], [["data"], "all writes"]);
    });
  }

  it("keeps its copy from being undone by a first up that fails", () => {
    const { state, run } = member(MEMBER, {});
    const failingUp = `save_certificates() { tls_folder=; }; existed() { : >$STATE/existed; }
      prepare_host() { exit 9; }; up`;
    assert.equal(run(`${JOIN_SURVIVOR}; ${failingUp}`, { TOKEN: "t" }), 9);
    assert.ok(existsSync(join(state, "existed")));
  });

  for (const folder of ["data", "data/member", "data/member/wal"]) {
    it(`gets a real copy if ${folder} is a link`, () => {
      const { run, link, write, logIn } = member(MEMBER, {});
      link(folder);
      assert.equal(run(BACK_UP), 0);
      write("forced");
      assert.equal(logIn("data.before-lost"), "all writes");
    });
  }

  it("is wiped behind its link, while the link and the disk's other files stay", () => {
    const { state, run, link } = member(MEMBER, {});
    const disk = link("data");
    writeFileSync(join(disk, "other"), "");
    assert.equal(run("back_up_and_discard_data"), 0);
    assert.deepEqual([readlinkSync(join(state, "data")), readdirSync(disk)], [disk, ["other"]]);
  });

  for (const id of ["lost-projects/acm", "../..", "lost-$(a) *'\"\\", `lost-${"a".repeat(300)}`]) {
    it(`is copied into the member's folder for the incident ${id.slice(0, 20)}`, () => {
      const { run, logIn, copies } = member(MEMBER, {});
      assert.equal(run(`${BACK_UP}; ${BACK_UP}`, { ALONE: `a ${id}` }), 0);
      assert.deepEqual(copies().map(logIn), ["all writes"]);
      assert.match(copies().join(), /^data\.before-[\w.-]+$/);
    });
  }

  it("keeps its first copy, named after the incident, when the recovery is tried again", () => {
    const { run, write, logIn, copies } = member(MEMBER, {});
    const incident = { ALONE: "a 2026-01-02T03-04-05Z" };
    assert.equal(run(BACK_UP, incident), 0);
    write("forced");
    assert.equal(run(BACK_UP, incident), 0);
    assert.deepEqual(copies(), ["data.before-2026-01-02T03-04-05Z"]);
    assert.deepEqual(copies().map(logIn), ["all writes"]);
  });

  it("gets a copy for each incident, even if an earlier copy has the same name", () => {
    const { state, run, write, logIn, copies } = member(MEMBER, {});
    assert.equal(run(`cp -a ${state}/data ${state}/data.before-lost-a_b`), 0);
    const incidents = ["a lost-a_b", "a lost-a/b", "a lost-a:b", "b lost-a_b"];
    for (const ALONE of incidents) {
      write(ALONE);
      assert.equal(run(BACK_UP, { ALONE }), 0);
    }
    assert.deepEqual(copies().map(logIn), ["all writes", ...incidents]);
  });

  it("is neither copied nor deleted if the member cannot be stopped", () => {
    const { state, run } = member(MEMBER, { systemctl: '[ "$1" != stop ] && echo activating' });
    for (const verb of ["back_up_and_discard_data", BACK_UP]) assert.notEqual(run(verb), 0);
    assert.deepEqual(readdirSync(state), ["data"]);
  });
});

describe("the backup of an etcd member whose log and snapshots are behind links", () => {
  it("replays copies, and so cannot write to the member's log", () => {
    const { state, run, link, logIn } = member(BACKUP, {});
    link("data/member/wal");
    writeFileSync(join(link("data/member/snap"), "0.snap"), "");
    assert.equal(run(`WORK=$STATE; copy_log $WORK/raw; echo replayed >$WORK/raw/${LOG}`), 0);
    assert.equal(logIn("data"), "all writes");
    assert.deepEqual(readdirSync(join(state, "raw/member/snap")), ["0.snap"]);
  });
});

describe("the restore of an etcd member", () => {
  const SWITCH = `new=$(print_prepared_folder)/data; mkdir -p $new/member/wal; printf restored >$new/${LOG}
    start_member() { exit 0; }; switch`;

  for (const kind of ["folder", "link", "mount point"]) {
    it(`restores into the same ${kind}, and puts the old data back there`, () => {
      const mountpoint = kind === "mount point" ? ":" : "exit 32";
      const { state, run, link, logIn } = member(RESTORE, { pidof: "exit 1", mountpoint });
      if (kind === "link") link("data");
      const inode = () => lstatSync(join(state, "data")).ino;
      const before = inode();

      assert.equal(run(SWITCH), 0);
      assert.deepEqual([logIn("data"), logIn("aside")], ["restored", "all writes"]);
      if (kind !== "folder") assert.equal(inode(), before);

      assert.equal(run("start_member() { :; }; put_back"), 0);
      assert.deepEqual([logIn("data"), inode()], ["all writes", before]);
      assert.deepEqual(readdirSync(state), ["aside-undone", "data"]);
      assert.deepEqual(
        [logIn("aside-undone"), readdirSync(join(state, "data"))],
        ["restored", ["member"]],
      );
    });
  }

  it("leaves the data behind a link unchanged if the data cannot be copied aside", () => {
    const { state, run, link, logIn } = member(RESTORE, { pidof: "exit 1", cp: PARTIAL_COPY });
    link("data");
    assert.equal(run(SWITCH), 1);
    assert.equal(run("start_member() { :; }; put_back"), 0);
    assert.deepEqual([readdirSync(state), logIn("data")], [["data"], "all writes"]);
  });
});

describe("an etcd member that acquires the cluster-wide lock", () => {
  const FREE_TURN =
    "baseline_revision=1 baseline_alarms= cluster_urls=any; try_to_claim_lock() { :; }; print_revision() { :; }";

  it("retries if the cluster briefly has no quorum while another member restarts", () => {
    const { state, run } = member(MEMBER, {});
    const failsOnce = `run_etcdctl() { if mkdir ${state}/asked; then return 1; fi; echo "lease 7a granted with TTL(60s)"; }`;
    assert.equal(run(`${FREE_TURN}; ${failsOnce}; take_cluster_lock; [ "$lock_lease" = 7a ]`), 0);
  });

  it("fails if it cannot read whether another member's change failed", () => {
    const hasTurn =
      "baseline_revision=1 baseline_alarms= cluster_urls=any TURN_SEC=1; read_lock_lease() { :; }; try_to_claim_lock() { :; }";
    const exitCodes = [0, 1].map((code) =>
      member(MEMBER, {}).run(`${hasTurn}; run_etcdctl() { return ${code}; }; take_cluster_lock`),
    );
    assert.deepEqual(exitCodes, [0, 1]);
  });

  it("gives up if the quorum does not return", () => {
    assert.equal(
      member(MEMBER, {}).run(
        `${FREE_TURN}; TURN_SEC=1; run_etcdctl() { return 1; }; take_cluster_lock`,
      ),
      1,
    );
  });
});
