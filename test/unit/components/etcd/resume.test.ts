import assert from "node:assert/strict";
import { DENIED, type FakeMember, inFakeCluster } from "./fakeCluster.ts";

type Members = Record<string, FakeMember>;

/** The member `a` has data of the cluster ff. Each action prints its name. */
const ACTIONS = `SETTLE_SEC=0 ANSWER_SEC=0 STOP_SEC=0 TURN_SEC=0; read_own_urls
  has_data() { :; }; repairing() { [ -n "\${REPAIR-}" ]; }; is_etcd_running() { false; }
  print_member_id() { echo a; }; print_cluster_id_of_data() { echo ff; }
  print_contents_without_quorum() { :; }; update_peer_url() { :; }; await_health() { cp -r members/b members/a; }
  start_as_before() { echo start; echo "\${LOGS-}" >>"$LOG"; }; apply_configuration() { start_as_before; }
  join_anew() { echo rejoin; }; restart_as_only_member() { echo force; }`;

function actionsOf(members: Members, variables = {}): string {
  const { status, stdout } = inFakeCluster(
    "member.sh",
    members,
    `${ACTIONS}; start_member`,
    variables,
  );
  return [...stdout.split("\n"), status === 0 ? "" : "refuse"].filter(Boolean).join(", ");
}

const WITHOUT_A = { members: "b\nc" };
const ALONE_B = { members: "b" };
const RESTORED_B = { members: "b", cluster: "16" };
const NO_QUORUM = { noQuorum: "" };
const CRASH = { LOGS: "panic: tocommit(14) is out of range [lastIndex(9)]" };
const choosing = (name: string) => ({ ALONE: `${name} 2027-01-02T03-04-05Z`, CHOSEN: name });

describe("an etcd member with data", () => {
  const CASES: [what: string, members: Members, actions: string, variables?: object][] = [
    ["is only stopped", { a: "off", b: {}, c: {} }, "start"],
    ["was removed by a majority", { a: "off", b: WITHOUT_A, c: WITHOUT_A }, "rejoin"],
    [
      "is missing in a restored minority",
      { a: "off", b: RESTORED_B, c: NO_QUORUM },
      "start, refuse",
    ],
    ["is missing in a forced minority", { a: "off", b: ALONE_B, c: "off" }, "start, refuse"],
    ["is missing in the forced half of a pair", { a: "off", b: ALONE_B }, "start, refuse"],
    [
      "has another cluster id than a majority that lists its id",
      { a: "off", b: { cluster: "16" }, c: { cluster: "16" } },
      "start, refuse",
    ],
    ["finds two clusters", { a: "off", b: ALONE_B, c: { members: "c" } }, "refuse"],
    [
      "cannot read the cluster's members",
      { a: "off", b: { fails: "member list", error: "x" }, c: "off" },
      "start",
    ],
    ["is rejected by etcd's authentication", { a: DENIED, b: DENIED, c: DENIED }, "refuse"],
    ["is stopped, and rejected by the others", { a: "off", b: DENIED, c: DENIED }, "refuse"],
    ["exits with an error about its data", { a: "off", b: {}, c: {} }, "start, rejoin", CRASH],
    ["exits with such an error in a pair", { a: "off", b: NO_QUORUM }, "start, refuse", CRASH],
    [
      "exits with such an error beside a minority",
      { a: "off", b: ALONE_B, c: "off" },
      "start, refuse",
      CRASH,
    ],
    [
      "exits with another error",
      { a: "off", b: {}, c: {} },
      "start",
      { LOGS: "address already in use" },
    ],
    ["survives a loss", { a: NO_QUORUM, b: "off" }, "force", { ALONE: "a lost-1" }],
    [
      "survives a loss that is over",
      { a: NO_QUORUM, b: "off" },
      "start",
      { ALONE: "a lost-1", REPAIR: "1" },
    ],
    ["is left out of a recovery", { a: "off", b: ALONE_B }, "rejoin", { ALONE: "b lost-1" }],
    [
      "is chosen without a quorum",
      { a: NO_QUORUM, b: RESTORED_B, c: "off" },
      "force",
      choosing("a"),
    ],
    ["is chosen, and only stopped", { a: "off", b: {}, c: {} }, "start, start", choosing("a")],
    ["is chosen with a majority", { a: {}, b: RESTORED_B, c: {} }, "start", choosing("a")],
    [
      "is chosen with the majority's data",
      { a: {}, b: { hash: "5" }, c: {} },
      "start",
      choosing("a"),
    ],
    [
      "is chosen against the majority's data",
      { a: { hash: "5" }, b: {}, c: {} },
      "force",
      choosing("a"),
    ],
    ["is chosen in a pair that differs", { a: {}, b: { hash: "5" } }, "force", choosing("a")],
    [
      "is chosen as a cluster of its own",
      { a: { members: "a" }, b: WITHOUT_A, c: WITHOUT_A },
      "force",
      choosing("a"),
    ],
    [
      "is chosen, and cannot compare the data",
      { a: {}, b: { fails: "hashkv", error: "x" } },
      "refuse",
      choosing("a"),
    ],
    [
      "is on the side that was not chosen",
      { a: {}, b: RESTORED_B, c: {} },
      "rejoin",
      choosing("b"),
    ],
    ["has the chosen member's data", { a: {}, b: {}, c: { hash: "5" } }, "start", choosing("b")],
    [
      "differs from the chosen member",
      { a: { hash: "5" }, b: {}, c: {} },
      "start, rejoin",
      choosing("b"),
    ],
    ["does not find the chosen member", { a: {}, b: "off", c: {} }, "refuse", choosing("b")],
    [
      "is repaired after a choice",
      { a: {}, b: RESTORED_B, c: {} },
      "start",
      { ...choosing("b"), REPAIR: "1" },
    ],
  ];
  for (const [what, members, actions, variables] of CASES) {
    it(`does [${actions}] if the member ${what}`, () =>
      assert.equal(actionsOf(members, variables), actions));
  }
});

describe("an etcd member that joins", () => {
  const JOINED = `TURN_SEC=0; read_own_urls; leave_cluster_or_refuse() { echo leave; }; stop_etcd() { echo stop; }
    check_joined_data`;
  const CASES: [what: string, members: Members, status: number, printed: string][] = [
    ["has the cluster's data", { a: {}, b: {} }, 0, ""],
    ["lacks a write", { a: { revision: "6" }, b: {} }, 1, "leave\nstop\n"],
    ["cannot compare its data", { a: {}, b: { fails: "hashkv", error: "x" } }, 1, ""],
    ["finds no other member", { a: {}, b: "off" }, 1, ""],
  ];
  for (const [what, members, status, printed] of CASES) {
    it(`exits with ${status} if the member ${what}`, () => {
      const result = inFakeCluster("member.sh", members, JOINED);
      assert.deepEqual([result.status, result.stdout], [status, printed]);
    });
  }

  it("joins neither side of a split", () => {
    const join = "read_own_urls; repairing() { :; }; join_cluster() { echo join; }; start_member";
    const { status, stdout } = inFakeCluster(
      "member.sh",
      { a: "off", b: ALONE_B, c: { members: "c" } },
      join,
    );
    assert.deepEqual([status, stdout], [1, ""]);
  });
});

describe("the restart of an etcd member", () => {
  it("takes the cluster lock although an application has overwritten the token", () => {
    const changed = `read_own_urls; is_running_as_configured() { false; }; is_etcd_running() { :; }
      with_cluster_lock() { echo locked; }; start_etcd() { echo unlocked; }; apply_configuration voter`;
    const members = { a: { token: "other" }, b: { token: "other" } };
    assert.equal(inFakeCluster("member.sh", members, changed).stdout, "locked\n");
  });

  it("is not needed for another stop timeout in the unit, but for another flag", () => {
    const statusAfter = (edit: string) =>
      inFakeCluster(
        "member.sh",
        { a: {} },
        `SOURCE=package V2=no; read_own_urls; print_v2_flag() { :; }
        print_unit | sed '${edit}' >unit; has_wanted_unit`,
      ).status;
    const edits = ["s/^TimeoutStopSec=.*/TimeoutStopSec=3/", "s/--name/--debug &/"];
    assert.deepEqual(edits.map(statusAfter), [0, 1]);
  });
});

describe("the numbers in a raft message", () => {
  for (const [number, bytes] of [
    ["0", "1000"],
    ["300", "10ac02"],
    ["0x7fffffffffffffff", "10ffffffffffffffff7f"],
    ["0xddd67b312462fd7b", "10fbfa8ba392e69eebdd01"],
  ]) {
    it(`encodes ${number} in the field 2 as ${bytes}`, () => {
      const code = `printf %b "$(print_protobuf 2 ${number})" | od -An -tx1 | tr -d ' \\n'`;
      assert.equal(inFakeCluster("member.sh", {}, code).stdout, bytes);
    });
  }
});
