import assert from "node:assert/strict";
import { existsSync, statSync } from "node:fs";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { fakePrograms } from "../../fakes.ts";

const script = (path: string) => new URL(`../../../../${path}`, import.meta.url);
const MEMBER = script("components/etcd/scripts/member.sh");
const WHOLE = `mkdir -p state/data/member/wal state/data/member/snap; echo t >state/token; : >unit
  printf '%s\\n' '/dev/a / ext4' "#/dev/b $PWD ext4" "/dev/c $PWD/state ext4" >fstab
  : >state/data/member/wal/0.wal; : >state/data/member/snap/db`;
const PATHS = `STATE=$PWD/state PRIVATE=$PWD/private UNIT_FILE=$PWD/unit LOG=$PWD/log
  MAY_BE_EMPTY=$PWD/state/may-be-empty CERTIFICATES=$PWD/certificates FSTAB=$PWD/fstab`;

/** Creates a member whose data is whole, and then runs the shell code `damage`. */
function memberAfter(damage: string, programs: Readonly<Record<string, string>> = {}) {
  const { folder, program, sh } = fakePrograms();
  const all = {
    id: "echo 0",
    stat: "echo 0",
    mountpoint: '[ "$2" != "$PWD" ]',
    systemctl: "exit 3",
    "systemd-detect-virt": "exit 1",
    ...programs,
  };
  for (const [name, text] of Object.entries(all)) program(name, text);
  assert.equal(sh(`set -e; cd ${folder}; ${WHOLE}; ${damage}`).status, 0);
  const run = (code: string, file = MEMBER, variables = {}) =>
    sh(
      etcdScriptText(file, `cd ${folder}; ${PATHS}\n${code}`, {
        NAME: "a",
        TOKEN: "t",
        ...variables,
      }),
    );
  return { folder, run };
}

const LOSE = "rm -r state/data/member";
const LINK_DATA = "mv state/data disk; ln -s ../disk state/data";
const UNMOUNTED = { mountpoint: '[ "$2" = / ]' };
const ETCD_USER = { stat: "echo 65000" };

describe("the condition of an etcd member's data", () => {
  const CASES: [what: string, condition: string, damage: string, programs?: object][] = [
    ["is untouched", "whole", ":"],
    ["was deleted", "gone", LOSE],
    ["belongs to another user", "foreign", ":", ETCD_USER],
    ["lacks its log", "incomplete", "rm -r state/data/member/wal"],
    ["lacks its database", "incomplete", "rm state/data/member/snap/db"],
    ["is being created", "whole", "rm -r state/data/member/wal; : >state/may-be-empty"],
    [
      "has its log elsewhere",
      "whole",
      "rm -r state/data/member/wal; echo a --wal-dir=/w >state/arguments",
    ],
    ["is on a disk that is not mounted", "unmounted", LOSE, UNMOUNTED],
    [
      "is behind a link that leads nowhere",
      "unmounted",
      "rm -r state/data; ln -s /no/disk state/data",
    ],
    [
      "has its log behind a link",
      "whole",
      "mv state/data/member/wal .; ln -s ../../../wal state/data/member",
    ],
    [
      "has a link for `member` that leads nowhere",
      "unmounted",
      `${LOSE}; ln -s /no/disk state/data/member`,
    ],
    [
      "has a link for its log that leads nowhere",
      "unmounted",
      `${LOSE}/wal; ln -s /no/disk state/data/member/wal`,
    ],
    ["was deleted on a host without fstab", "gone", `${LOSE} fstab`],
    ["is missing while fstab cannot be read", "unreadable", LOSE, { awk: "exit 2" }],
    ["is on a failing disk", "unreadable", ":", { ls: "echo Input/output error >&2; exit 2" }],
  ];
  for (const [what, condition, damage, programs] of CASES) {
    it(`is ${condition} if the data ${what}`, () => {
      const { run } = memberAfter(damage, { ...programs });
      const isRefused = ["incomplete", "unmounted", "unreadable"].includes(condition);
      assert.equal(run("print_data_condition").stdout.split(/\s/)[0], condition);
      assert.equal(run("check_data").status, Number(isRefused));
      const drift = run("drifted() { exit 7; }; holds_data").status;
      assert.equal(drift, condition === "whole" ? 0 : 7);
      const ask = script("lab/hosts/etcd/ask.sh");
      const standing = run("print_own_quorum() { echo no; }; standing", ask).stdout.trim();
      const expected = condition === "gone" ? "standing empty" : "standing data";
      assert.equal(standing, isRefused ? "standing damaged" : expected);
    });
  }

  it("is unknown without root", () => {
    assert.equal(
      memberAfter(LOSE, { id: "echo 1000" }).run("print_data_condition").stdout,
      "unknown\n",
    );
  });

  it("names the one folder that etcd's user may not use", () => {
    const owner = { stat: `echo ${process.getuid?.() || 65000}` };
    const giveAway = process.getuid?.() === 0 ? "chown -R 65000 state;" : "";
    const { folder, run } = memberAfter(`${giveAway} chmod 500 state/data/member/wal`, owner);
    assert.equal(
      run("print_data_condition").stdout.trim().split(" ")[2],
      `${folder}/state/data/member/wal`,
    );
    assert.equal(run("give_data_to_etcd; print_data_condition").stdout, "whole\n");
  });

  it("counts as gone once the user has followed the advice for an incomplete copy", () => {
    const { run } = memberAfter("rm -r state/data/member/wal");
    const [advice] = /mv .*/.exec(run("check_data").stderr) ?? [];
    assert.equal(run(`${advice}; check_data; print_data_condition`).stdout, "gone\n");
  });

  it("keeps its link when the user follows the advice for an incomplete copy", () => {
    const { run } = memberAfter(`${LINK_DATA}; rm -r disk/member/wal`);
    const [advice] = /mv .*/.exec(run("check_data").stderr) ?? [];
    assert.equal(
      run(`${advice}; print_data_condition; readlink state/data`).stdout,
      "gone\n../disk\n",
    );
  });

  it("is given to etcd's user behind a link, without the other files of that disk", function () {
    if (process.getuid?.() !== 0) this.skip();
    const { folder, run } = memberAfter(`${LINK_DATA}; : >disk/other; chown 65000 state`);
    assert.equal(run("give_data_to_etcd").status, 0);
    const owners = ["member/wal/0.wal", "other"].map(
      (path) => statSync(`${folder}/disk/${path}`).uid,
    );
    assert.deepEqual(owners, [65000, 0]);
  });

  it("keeps a destroy from passing while the data's disk is not mounted", () => {
    const { folder, run } = memberAfter(LOSE, UNMOUNTED);
    assert.deepEqual([run("down").status, existsSync(`${folder}/unit`)], [1, true]);
  });

  it("is not called corrupt because etcd 3.5 logs the settings of its check", () => {
    const complaintAfter = (line: string) =>
      memberAfter(`echo '${line}' >log`)
        .run("SUPERVISOR=nohup; print_recent_complaint")
        .stdout.trim();
    assert.equal(complaintAfter('{"msg":"starting","initial-corrupt-check":false}'), "");
    assert.equal(complaintAfter('{"caller":"etcdserver/corrupt.go:257"}'), "");
    const outdated = "tocommit(14) is out of range";
    assert.equal(complaintAfter(`${outdated}. Was the raft log corrupted?`), outdated);
    assert.equal(complaintAfter("walpb: crc mismatch"), "crc mismatch");
  });
});

describe("the condition of etcd's data on a host where the member has never run", () => {
  const CONTAINER = { "systemd-detect-virt": '[ "$2" = --container ]' };
  const CHROOT = { "systemd-detect-virt": '[ "$2" = --chroot ]' };
  const CASES: [entry: string, host: string, condition: string, programs?: object][] = [
    ["/dev/b /var/lib/private ext4 nofail", "a VM", "unmounted"],
    ["/dev/b /var/lib/private/ ext4 noauto", "a VM", "unmounted"],
    ["/dev/b /var/lib ext4 nofail", "a VM", "unmounted"],
    ["/dev/b /var/lib/private ext4", "a container", "unmounted", CONTAINER],
    ["/dev/b /var/lib/private ext4", "a VM that has mounted it", "gone", { mountpoint: ":" }],
    ["/dev/b /var ext4", "a container", "gone", CONTAINER],
    ["/dev/b /var/lib ext4", "a chroot", "gone", CHROOT],
    ["/dev/a / ext4", "a host whose root is no mount point", "gone"],
    ["/dev/b none swap sw", "a VM", "gone"],
    ["tmpfs /var/lib/private tmpfs", "a VM", "gone"],
    ["/dev/sr0 /media/cdrom iso9660 noauto", "a VM", "gone"],
  ];
  for (const [entry, host, condition, programs] of CASES) {
    it(`is ${condition} with "${entry}" in the fstab of ${host}`, () => {
      const newHost = `rm -r state unit; echo '${entry}' >fstab`;
      const { run } = memberAfter(newHost, { mountpoint: "exit 32", ...programs });
      const printed = run("PRIVATE=/var/lib/private/of-a-test; print_data_condition").stdout;
      assert.equal(printed.split(/\s/)[0], condition);
    });
  }

  it("is unmounted if fstab names the mount point through a link", () => {
    const linked = `rm -r state unit; mkdir -p private/data; ln -s private state
      echo "/dev/b $PWD/state/data ext4" >fstab`;
    const { folder, run } = memberAfter(linked, UNMOUNTED);
    assert.equal(run("print_data_condition").stdout.trim(), `unmounted ${folder}/state/data`);
  });
});

describe("the disk of an etcd member", () => {
  for (const [what, df, check, probe] of [
    ["has 5 GB free", "echo Avail; echo 5000000000", 0, 0],
    ["has 1 MB free", "echo Avail; echo ' 1000000'", 1, 7],
    ["cannot be measured", "exit 3", 3, 3],
  ] as const) {
    it(`gives the exit code ${check} in the check and ${probe} in the probe if the disk ${what}`, () => {
      const { run } = memberAfter(":", { df });
      assert.equal(run("check_disk_space").status, check);
      assert.equal(run("drifted() { exit 7; }; holds_disk_space").status, probe);
    });
  }
});
