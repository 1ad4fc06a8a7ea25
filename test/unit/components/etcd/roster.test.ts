import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fc from "fast-check";
import { clientUrl } from "../../../../components/etcd/args/settings.ts";
import { unjoinedMembers } from "../../../../components/etcd/members/recordedRoster.ts";
import {
  asHostId,
  chosenMember,
  nextRoster,
  type RosterMember,
  type RosterSettings,
  readRoster,
  recoveryWarning,
  rosterLine,
  rosterText,
} from "../../../../components/etcd/members/rosterRules.ts";
import { EtcdMemberRecord } from "../../../../components/internal/state/records/etcd.ts";
import { storedStep } from "../../../support/stacks/storedSteps.ts";

const RELEASED = new URL("../../../support/etcd/releasedRoster.sh", import.meta.url);

const member = (
  number: number,
  hostId: string,
  { address = `10.0.0.${number}`, made = true } = {},
): RosterMember => ({
  memberName: `node${number}`,
  address,
  clientPort: 2379,
  peerPort: 2380,
  tls: false,
  hostId,
  made,
});

/** Returns the roster text to store for `members`, given the previous roster text `last`. */
const roster = (
  members: readonly RosterMember[],
  last = "",
  token = "t",
  continueFrom = "",
): string => rosterText(nextRoster(readRoster(last), { members, token, continueFrom }, new Date()));

function decisions(text: string) {
  const { exists, recovery, former } = readRoster(text);
  return { exists, recovery, former };
}

describe("the roster of an etcd cluster", () => {
  const both = [member(1, "a"), member(2, "b")];

  it("records `exists no` in the first update, and `exists yes` in later updates", () => {
    const first = roster(both);
    assert.deepEqual(decisions(first), { exists: "no", recovery: "", former: [] });
    assert.deepEqual(decisions(roster(both, first)), { exists: "yes", recovery: "", former: [] });
  });

  it("names the survivor when one of two hosts is replaced, and keeps naming it in later updates", () => {
    const lost = roster([member(1, "a"), member(2, "c")], roster(both));
    const { recovery } = readRoster(lost);
    assert.match(recovery, /^node1 lost-/);
    const later = roster([member(1, "a"), member(2, "c")], lost);
    assert.deepEqual(decisions(later), { exists: "yes", recovery, former: [] });
    const next = roster([member(1, "d"), member(2, "c")], later);
    assert.match(readRoster(next).recovery, /^node2 lost-/);
  });

  it("gives each loss an id of its own that fits a folder's name, whatever the hosts' ids are", () => {
    const path = (name: string) => asHostId(`projects/acme/zones/a/my disks/${name}`);
    let text = roster([member(1, "a"), member(2, path("x"))]);
    const incidents = ["y", "x", "y"].map((name) => {
      text = roster([member(1, "a"), member(2, path(name))], text);
      return readRoster(text).recovery;
    });
    assert.equal(new Set(incidents).size, 3);
    for (const incident of incidents) assert.match(incident, /^node1 lost-[0-9a-f]+$/);
  });

  it("names the survivor when the new VM has another address, but not when the old VM has", () => {
    const moved = (hostId: string) => [member(1, "a"), member(2, hostId, { address: "10.0.0.9" })];
    assert.match(readRoster(roster(moved("c"), roster(both))).recovery, /^node1 lost-/);
    assert.equal(readRoster(roster(moved("b"), roster(both))).recovery, "");
  });

  it("names the continueFrom member, with a new timestamp only when the request is made anew", () => {
    const next = (last: string, from = "") => roster(both, last, "t", from);
    const asked = next(next(""), "node2").replace(/^(alone node2) .+/m, "$1 earlier");
    assert.equal(readRoster(asked).recovery, "node2 earlier");
    for (const from of ["node2", ""])
      assert.equal(readRoster(next(asked, from)).recovery, "node2 earlier");
    assert.match(readRoster(next(next(asked), "node2")).recovery, /^node2 \d{4}-/);
  });

  it("takes the continueFrom member for the user's choice, until a replaced VM causes a recovery", () => {
    const asked = roster(both, roster(both), "t", "node1");
    const afterLoss = roster([member(1, "a"), member(2, "c")], asked, "t", "node1");
    const texts = [roster(both), asked, roster(both, asked), afterLoss];
    assert.deepEqual(texts.map(readRoster).map(chosenMember), ["", "node1", "", ""]);
  });

  it("names no survivor if a quorum remains, members are removed, or Pulumi did not create the host", () => {
    const three = [...both, member(3, "c")];
    const before = roster(three);
    assert.equal(readRoster(roster([member(1, "x"), ...three.slice(1)], before)).recovery, "");
    assert.equal(readRoster(roster(three.slice(0, 1), before)).recovery, "");
    const own = [member(1, "a", { made: false }), member(2, "b", { made: false })];
    assert.equal(
      readRoster(roster([member(1, "x", { made: false }), ...own.slice(1)], roster(own))).recovery,
      "",
    );
  });

  it("records `exists lost` if all hosts were replaced, whether or not their addresses changed", () => {
    const before = roster(both);
    assert.deepEqual(decisions(roster([member(1, "x"), member(2, "y")], before)), {
      exists: "lost",
      recovery: "",
      former: [],
    });
    const moved = [
      member(1, "x", { address: "10.0.1.1" }),
      member(2, "y", { address: "10.0.1.2" }),
    ];
    assert.equal(readRoster(roster(moved, before)).exists, "lost");
  });

  it("records `exists yes` if one host remains, or if Pulumi did not create the earlier host", () => {
    assert.equal(readRoster(roster([member(1, "a"), member(2, "y")], roster(both))).exists, "yes");
    const own = (number: number) => [member(number, `10.0.0.${number}`, { made: false })];
    assert.equal(readRoster(roster(own(2), roster(own(1)))).exists, "yes");
  });

  it("starts afresh, with no former members, when the cluster token changes", () => {
    assert.deepEqual(decisions(roster([member(1, "a")], roster(both), "u")), {
      exists: "no",
      recovery: "",
      former: [],
    });
  });

  it("records former members with their URLs, in the format of existing Pulumi states", () => {
    const line = (at: number, host: string) =>
      `node${at} http://10.0.0.${at}:2379 http://10.0.0.${at}:2380 ${host} made`;
    const moved = roster([member(1, "a"), member(3, "c")], roster(both, "", "t"), "t");
    assert.equal(
      moved,
      `exists yes\ntoken t\nmember ${line(1, "a")}\nmember ${line(3, "c")}\nformer ${line(2, "b")}`,
    );
    const former = member(2, "b");
    assert.deepEqual(decisions(moved).former, [former]);
    assert.deepEqual(decisions(moved.replaceAll("http:", "https:")).former, [
      { ...former, tls: true },
    ]);
  });

  it("records the old URLs of members whose peer port alone changes", () => {
    const moved = both.map((each) => ({ ...each, peerPort: 2480 }));
    const text = roster(moved, roster(both));
    assert.deepEqual(decisions(text), { exists: "yes", recovery: "", former: both });
    assert.deepEqual(decisions(roster(moved, text)), decisions(text));
  });

  it("remembers the latest 20 former members", () => {
    let text = "";
    for (let number = 2; number <= 30; number += 1)
      text = roster([member(1, "a"), member(number, "b")], text);
    const names = readRoster(text).former.map(({ memberName }) => memberName);
    assert.deepEqual([names.length, names[0], names.at(-1)], [20, "node29", "node10"]);
  });

  it("throws on a malformed member line instead of treating the member as lost", () => {
    assert.throws(() => roster(both, roster(both).replaceAll(" made", "")), /node1/);
  });
});

describe("an etcd member that has not joined", () => {
  const three = [member(1, "a"), member(2, "b"), member(3, "c")];
  const next = (before: RosterMember[], members: RosterMember[], continueFrom = "") => {
    const last = { ...readRoster(roster(before)), unjoined: ["node2"] };
    return nextRoster(last, { members, token: "t", continueFrom }, new Date());
  };

  it("is no copy, unless a person continues from that member", () => {
    const replaced = [member(1, "x"), member(2, "b")];
    assert.equal(next(three.slice(0, 2), replaced).exists, "lost");
    assert.equal(next(three.slice(0, 2), replaced, "node2").exists, "yes");
  });

  it("counts against the quorum, and is never the survivor", () => {
    assert.match(next(three, [member(1, "x"), ...three.slice(1)]).recovery, /^node3 lost-/);
  });

  it("causes no recovery in an update that loses no host", () => {
    assert.equal(next(three.slice(0, 2), three).recovery, "");
  });

  const ran = (NAME: string, variables: object, component = "EtcdMember") =>
    storedStep(component, NAME, {
      NAME,
      TOKEN: "t",
      ADDRESS: "10.0.0.1",
      PEER_PORT: "2380",
      CLIENT_PORT: "2379",
      FLAGS: "",
      ...variables,
    });
  for (const [what, run, withDisk, unjoined] of [
    ["has run on its machine", ran("node2", { MACHINE: "vm", dockernet_machine: "b" }), [], []],
    ["has run on its machine with 1.4.0", ran("node2", { MACHINE: "b" }), [], []],
    [
      "has run on the predecessor",
      ran("node2", { MACHINE: "vm", dockernet_machine: "old" }),
      [],
      ["node2"],
    ],
    ["has run with its disk", ran("node2", { MACHINE: "vm", DISK: "b" }), ["node2"], []],
    ["has run with another disk", ran("node2", { DISK: "old" }), ["node2"], ["node2"]],
    [
      "has only waited for the quorum",
      ran("node2", { MACHINE: "b" }, "EtcdCluster"),
      [],
      ["node2"],
    ],
  ] as const) {
    it(`is [${unjoined}] if the script of node2 ${what}`, () => {
      const runs = EtcdMemberRecord.readAll([ran("node1", { MACHINE: "a" }), run]);
      assert.deepEqual(unjoinedMembers(three.slice(0, 2), runs, withDisk), unjoined);
    });
  }
});

describe("the roster code and the roster script of earlier releases", () => {
  /** Generates `usual` four times out of five, so that consecutive settings are similar. */
  const usually = <T>(usual: T, ...others: T[]): fc.Arbitrary<T> =>
    fc.oneof(
      { weight: 4, arbitrary: fc.constant(usual) },
      { weight: 1, arbitrary: fc.constantFrom(...others) },
    );
  const anyMember = (number: number): fc.Arbitrary<RosterMember> =>
    fc.record({
      memberName: usually(`node${number}`, `other${number}`),
      address: usually(`10.0.0.${number}`, `10.0.1.${number}`),
      clientPort: usually(2379, 2379, 12379),
      peerPort: usually(2380, 12380),
      hostId: fc.constantFrom(
        `disk${number}`,
        `disk${number}`,
        `disk${number}-with-a-long-id`,
        "disk1",
      ),
      made: usually(true, false),
    });
  const anySettings: fc.Arbitrary<RosterSettings> = fc.record({
    token: usually("t", "t", "u"),
    continueFrom: usually("", "node1", "node2"),
    members: fc
      .oneof(fc.constant([1, 2]), fc.shuffledSubarray([1, 2, 3, 4, 5], { minLength: 1 }))
      .chain((numbers) => fc.tuple(...numbers.map(anyMember))),
  });

  function released(last: string, { members, token, continueFrom }: RosterSettings, time: string) {
    const variables = {
      MEMBERS: members.map(rosterLine).join("\n"),
      TOKEN: token,
      CONTINUE_FROM: continueFrom,
    };
    const script = `date() { echo ${time}; }; . "$0"; up`;
    const { stdout, stderr } = spawnSync("sh", ["-euc", script, RELEASED.pathname], {
      env: { PATH: process.env.PATH, ...variables, PULUMI_COMMAND_STDOUT: last },
      encoding: "utf8",
    });
    return { text: withoutIncidentId(stdout.trimEnd()), warns: stderr !== "" };
  }

  /** The script cut an incident's id out of the hosts' ids. */
  const withoutIncidentId = (text: string) => text.replace(/^(alone \S+ lost-).*/m, "$1");

  /** The script took such a member for a removed member, and so never recovered the quorum. */
  const hasVmAtNewUrl = (before: readonly RosterMember[], now: readonly RosterMember[]) =>
    before.some(
      (old) =>
        old.made &&
        !now.some((each) => clientUrl(each) === clientUrl(old)) &&
        now.some(({ memberName, made }) => made && memberName === old.memberName),
    );

  /** The script forgot the old peer port of such a member, and so the port could not change. */
  const hasNewPeerPort = (members: readonly RosterMember[]) =>
    members.some((old) =>
      members.some((each) => clientUrl(each) === clientUrl(old) && each.peerPort !== old.peerPort),
    );

  it("store the same text and warn in the same cases, unless a VM gets a new URL or a member a new peer port", function () {
    this.timeout(60_000);
    const texts: string[] = [];
    const agree = (history: readonly RosterSettings[]): void => {
      let text = "";
      for (const [second, settings] of history.entries()) {
        const last = readRoster(text);
        const next = nextRoster(last, settings, new Date(second * 1000));
        const expected = released(text, settings, `1970-01-01T00-00-0${second}Z`);
        text = rosterText(next);
        if (hasVmAtNewUrl(last.members, next.members)) continue;
        if (hasNewPeerPort([...last.members, ...last.former, ...next.members])) continue;
        const warns = next.exists === "lost" || recoveryWarning(last, next) !== undefined;
        assert.deepEqual({ text: withoutIncidentId(text), warns }, expected);
        texts.push(text);
      }
    };
    fc.assert(fc.property(fc.array(anySettings, { minLength: 4, maxLength: 8 }), agree), {
      seed: 1,
      numRuns: 25,
    });
    for (const outcome of [/^exists lost/m, /^alone \S+ lost-/m, /^alone \S+ 1970/m, /^former /m]) {
      assert.match(texts.join("\n"), outcome);
    }
  });
});
