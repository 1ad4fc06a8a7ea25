import assert from "node:assert/strict";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import { naming } from "../../../support/assertions.ts";
import { DENIED, type FakeMember, inFakeCluster, metrics, v2Listing } from "./fakeCluster.ts";

type Members = Record<string, FakeMember>;

const trio = (c: FakeMember, others: FakeMember = {}): Members => ({ a: others, b: others, c });
const RECOVER = "npx dockernet recover --stack mine";
const KEY = { key: "/f/a", value: "1" };
const FULL = { alarms: "NOSPACE", metrics: metrics(7_400_000, 2 ** 23) };

describe("the verdict on an etcd cluster", () => {
  const expiring = (ttl: number) => ({
    v2: v2Listing({ ...KEY, expiration: "2027-01-01T00:00:00Z", ttl }),
  });
  const withValue = (value: string) => ({
    v2: v2Listing({ ...KEY, value }, { key: "/f/b", value }),
  });
  const TRICKY = '{"key":"x","value":"y","createdIndex":1} \\n\n';
  const CASES: [what: string, members: Members, verdict: string[], ...values: string[]][] = [
    ["equal members", trio({}), []],
    ["a single member", { a: {} }, []],
    ["members without the v2 API", trio({ v2: "404" }, { v2: "404" }), []],
    ["one member without the v2 API", trio({ v2: "404" }), []],
    ["a v2 key whose remaining time differs", trio(expiring(9), expiring(10)), []],
    ["equal v2 values that look like JSON", trio(withValue(TRICKY), withValue(TRICKY)), []],
    ["a compaction at the newest revision", trio({ compacted: "7" }, { compacted: "7" }), []],
    [
      "a v2 key that changes during the comparison",
      { a: { v2Later: withValue("2").v2 }, b: withValue("2") },
      [],
    ],
    ["another hash on one member", trio({ hash: "5" }), ["problem etcd-restore"], "c (", "a, b ("],
    ["another hash in a pair", { a: {}, b: { hash: "5" } }, ["problem etcd-restore"], '"a"', '"b"'],
    [
      "a member that lacks the last v3 write",
      trio({ revision: "6" }),
      ["problem etcd-restore"],
      "c (revision 6",
    ],
    [
      "another v2 value",
      trio(withValue("1"), withValue("2")),
      ["problem etcd-restore"],
      "c (",
      "a, b (",
    ],
    [
      "a missing v2 key",
      trio({ v2: v2Listing() }),
      ["problem etcd-restore"],
      "v2 keys: 0",
      "v2 keys: 1",
    ],
    [
      "v2 values that differ after a part that looks like JSON",
      trio(withValue(`${TRICKY}1`), withValue(`${TRICKY}2`)),
      ["problem etcd-restore"],
    ],
    [
      "another cluster id",
      trio({ cluster: "16" }),
      ["problem etcd-split"],
      "a, b (cluster ff",
      "c (cluster 10",
    ],
    ["another member list", trio({ members: "c" }), ["problem etcd-split"], '"a"', '"c"'],
    [
      "the alarm NOSPACE",
      trio(FULL, FULL),
      ["problem etcd-compact"],
      "NOSPACE",
      '"16777216"',
      RECOVER,
    ],
    [
      "the alarm CORRUPT",
      trio({}, { alarms: "CORRUPT" }),
      ["problem etcd-restore"],
      "CORRUPT",
      RECOVER,
    ],
    [
      "one database near its quota",
      trio({ metrics: metrics(2e9, 2 ** 31) }),
      ["warning etcd-compact"],
      "2000 MB",
    ],
    ["databases without a quota", trio({ metrics: metrics(2e9, -1) }), []],
    ["a member that is off", trio("off"), ["unknown c"]],
    [
      "a hash that cannot be read",
      trio({ fails: "hashkv", error: "timed out" }),
      ["unknown the"],
      "c",
      "timed out",
    ],
    ["a v2 listing that fails", trio({ v2: "500" }), ["unknown the"], "c"],
    ["alarms that cannot be read", trio({}, { fails: "alarm", error: "x" }), ["unknown the"]],
    ["different compactions", trio({ compacted: "3", hash: "5" }), ["unknown the"]],
  ];
  for (const [what, members, verdict, ...values] of CASES) {
    it(`is ${verdict.join() || "clean"} for ${what}`, () => {
      const { status, stdout, stderr } = inFakeCluster("quorum.sh", members, "print_verdict", {
        RECOVER,
      });
      assert.equal(status, 0, stderr);
      assert.deepEqual(stdout.match(/^(problem|warning|unknown) \S+/gm) ?? [], verdict, stdout);
      naming(...values)({ message: stdout });
    });
  }

  for (const [members, groups, isMendable] of [
    [trio({ hash: "5" }), ["a, b", "c"], true],
    [trio({ cluster: "16" }), ["a, b", "c"], true],
    [{ a: {}, b: { hash: "5" }, c: "off" }, ["a", "b"], false],
  ] as const)
    it(`lists the groups of ${JSON.stringify(members)}, and offers recover only for a majority`, () => {
      const { stdout } = inFakeCluster("quorum.sh", members, "print_verdict", { RECOVER });
      assert.deepEqual(
        [readFacts(stdout).all("group"), stdout.includes(RECOVER)],
        [groups, isMendable],
      );
    });

  it("gives a lab the commands of lab recover, and no argument of EtcdCluster", () => {
    const members = trio({ ...FULL, hash: "5" }, FULL);
    const LAB_RECOVER = "npx lab recover mine";
    const { stdout } = inFakeCluster("quorum.sh", members, "print_verdict", { LAB_RECOVER });
    const fixes = readFacts(stdout).all("fix");
    assert.deepEqual(
      fixes.map((fix) => fix.includes(LAB_RECOVER)),
      [true, true],
    );
    assert.doesNotMatch(stdout, /EtcdCluster/);
  });

  it("says to remove a continueFrom that has already acted", () => {
    const { stdout } = inFakeCluster("quorum.sh", trio({ hash: "5" }), "print_verdict", {
      CHOSEN: "a",
    });
    naming("remove continueFrom", '"a"', '"c"')({ message: stdout });
  });
});

describe("the step that waits for etcd's quorum", () => {
  const PROBE = "drifted() { exit 7; }; holds";
  const UP = "remove_unconfigured_members() { echo removals; }; print_versions() { :; }; up";
  const ROOMY = { ...FULL, metrics: metrics(7_400_000, 2 ** 24) };
  const CASES: [what: string, members: Members, probe: number, up: number][] = [
    ["a healthy cluster", trio({}), 0, 0],
    ["a database near its quota", trio({ metrics: metrics(2e9, 2 ** 31) }), 0, 0],
    ["a split", trio({ cluster: "16" }), 7, 1],
    ["different data", trio({ hash: "5" }), 7, 1],
    ["an alarm, if a large write would not fit", trio(FULL, FULL), 7, 1],
    ["an alarm, if one member lacks the larger quota", trio(FULL, ROOMY), 7, 1],
    ["an alarm that a larger quota has outdated", trio(ROOMY, ROOMY), 7, 0],
    ["a hash that cannot be read", trio({ fails: "hashkv", error: "x" }), 1, 1],
    ["authentication without the role", trio(DENIED, DENIED), 1, 1],
  ];
  for (const [what, members, probe, up] of CASES) {
    it(`exits with ${probe} in its probe and ${up} in up for ${what}`, () => {
      assert.equal(inFakeCluster("quorum.sh", members, PROBE).status, probe);
      const { status, stdout, stderr } = inFakeCluster("quorum.sh", members, UP);
      assert.deepEqual(
        [status, stdout.includes("removals"), stderr === ""],
        [up, !up, !up],
        stderr,
      );
    });
  }

  /** A member that commits nothing in time, and whose next sync takes `sec` seconds. */
  const stalled = (sec: number) => {
    const syncs = (sum: number, count: number) =>
      `etcd_disk_wal_fsync_duration_seconds_sum ${sum}\netcd_disk_wal_fsync_duration_seconds_count ${count}`;
    return { noQuorum: "", metrics: syncs(1, 100), metricsLater: syncs(1 + sec, 101) };
  };
  const STALLS: [what: string, members: Members, drift: RegExp | undefined][] = [
    ["both disks are slow", { a: stalled(4), b: stalled(4) }, / a, b .*\b4 s/],
    ["the peer's disk is slow", { a: stalled(0.01), b: stalled(4) }, /of b .*\b4 s/],
    ["both disks are fast", { a: stalled(0.01), b: stalled(0.01) }, undefined],
    ["the peer is off", { a: stalled(4), b: "off" }, undefined],
  ];
  for (const [what, members, drift] of STALLS) {
    it(`${drift ? "reports drift" : "cannot tell"} if writes time out and ${what}`, () => {
      const probe = 'drifted() { echo "$1"; exit 7; }; holds';
      const { status, stdout } = inFakeCluster("quorum.sh", members, probe);
      assert.equal(status, drift ? 7 : 1);
      assert.match(stdout, drift ?? /^$/);
    });
  }

  it("names the user and the role to grant, or without TLS how to end the authentication", () => {
    const adviceWith = (folder: string) =>
      inFakeCluster("quorum.sh", trio(DENIED, DENIED), `tls_folder=${folder}; up`).stderr;
    assert.match(
      adviceWith("/tls"),
      /dockernet-etcd-a\/now\/key\.pem .* grant-role etcd-member root$/m,
    );
    assert.match(adviceWith(""), / auth disable$/m);
  });
});
