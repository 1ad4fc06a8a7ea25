import assert from "node:assert/strict";
import { describeLeavers, describeMemberChange } from "../../../components/etcd/members/changes.ts";
import { describeGuardChange } from "../../../components/host/guard/changes.ts";
import type { Change } from "../../../components/host/script/change.ts";
import {
  describeNodeChange,
  describeRoleChanges,
} from "../../../components/swarm/cluster/changes.ts";
import { describeServiceChange } from "../../../components/swarm/service/changes.ts";

type Variables = Record<string, string>;

const changeOf = (before: Variables, changed: Variables, more: Partial<Change> = {}): Change => ({
  operation: "update",
  before,
  after: { ...before, ...changed },
  unknown: [],
  secret: [],
  hasNewCode: false,
  isRepair: false,
  ...more,
});

function assertLines(lines: readonly string[], ...patterns: RegExp[]): void {
  assert.equal(lines.length, patterns.length, lines.join("\n"));
  for (const [index, pattern] of patterns.entries()) assert.match(lines[index] ?? "", pattern);
}

const NOTHING = /^restarts nothing$/;

describe("what a preview says", () => {
  describe("about an etcd member", () => {
    const MEMBER = {
      NAME: "one",
      TOKEN: "token",
      ADDRESS: "10.0.0.1",
      PEER_PORT: "2380",
      CLIENT_PORT: "2379",
      FLAGS: "--log-level=warn --max-txn-ops=128",
      MEMBERS: "one=a,two=b",
      SOURCE: "archive",
      VERSION: "3.5.0",
    };
    const CALM = { renewsCertificates: false, mayRecover: false };
    const linesFor = (changed: Variables, more?: Partial<Change>, foresight = {}) =>
      describeMemberChange(changeOf(MEMBER, changed, more), { ...CALM, ...foresight });

    it("names the new, changed and removed flags, and no other flag", () => {
      const FLAGS = "--max-txn-ops=256 --snapshot-count=5";
      assertLines(
        linesFor({ FLAGS }),
        /^will restart .* one \(without --log-level, --max-txn-ops=256, --snapshot-count=5\)/,
      );
      assertLines(linesFor({ FLAGS: `${MEMBER.FLAGS} --a=b` }), /\(--a=b\)/);
    });

    it("hides the values of secret flags", () => {
      const lines = linesFor({ FLAGS: "--auth-token=hunter2" }, { secret: ["FLAGS"] });
      assertLines(lines, /--auth-token=\[secret\]/);
      assert.doesNotMatch(lines.join(), /hunter2/);
    });

    it("says that writes pause unless there are three members before and after", () => {
      const three = { ...MEMBER, MEMBERS: "one=a,two=b,three=c" };
      const port = { CLIENT_PORT: "1" };
      const effect = (before: Variables, changed: Variables) =>
        describeMemberChange(changeOf(before, { ...port, ...changed }), CALM);
      assertLines(effect(MEMBER, {}), /clientPort.*writes pause/);
      assertLines(effect(MEMBER, { MEMBERS: three.MEMBERS }), /writes pause/);
      assertLines(effect(three, { MEMBERS: MEMBER.MEMBERS }), /writes pause/);
      assertLines(effect(three, {}), /writes go on/);
    });

    it("tells a rotation from a new version of the scripts", () => {
      const unknownKey = { unknown: ["KEY"] };
      assertLines(
        linesFor({}, unknownKey, { renewsCertificates: true }),
        /^will restart .*certificates/,
      );
      assertLines(linesFor({}, unknownKey), NOTHING);
      assertLines(linesFor({}, { hasNewCode: true }), /^restarts nothing .*version/);
    });

    it("says `may` for a value that is not known yet", () => {
      assertLines(linesFor({}, { unknown: ["ADDRESS"] }), /^may restart .*address/);
    });

    it("announces a recovery only if the changed roster may ask for a recovery", () => {
      const newRoster = { unknown: ["ALONE"] };
      assertLines(linesFor({}, newRoster), NOTHING);
      assertLines(linesFor({}, newRoster, { mayRecover: true }), /^may restart .*recovery/);
    });

    it("names a new version of etcd, a replacement and a leaver", () => {
      assertLines(linesFor({ VERSION: "3.6.0" }), /^will restart .*3\.6\.0/);
      assertLines(linesFor({}, { operation: "replace" }), /one anew, without its data/);
      const member = (name: string) => `member ${name} http://a:1 http://a:2 host made`;
      const roster = changeOf({ TEXT: `${member("one")}\n${member("two")}` }, {});
      assertLines(describeLeavers(roster, ["one"]), /^will remove etcd member two/);
    });

    it("does not call a repair or a forced run harmless", () => {
      assertLines(linesFor({}, { isRepair: true, hasNewCode: true }));
      assertLines(linesFor({}));
    });
  });

  describe("about a guard", () => {
    const GUARD = {
      NAME: "a",
      OWNER: "me",
      ADDRESSES: "10.0.0.1",
      ADMITTED: "10.0.0.1/32 10.0.0.1\n10.0.0.2/32 10.0.0.1",
      PORTS: "tcp/2377",
    };
    const moved = { ADMITTED: "10.0.0.1/32 10.0.0.1\n10.1.0.0/24 10.0.0.1" };

    it("names the senders that come and go", () => {
      assertLines(
        describeGuardChange(changeOf(GUARD, moved)),
        /^will admit 10\.1\.0\.0\/24$/,
        /^will no longer admit 10\.0\.0\.2$/,
      );
      assertLines(describeGuardChange(changeOf(GUARD, { ATTEMPT: "1" })), NOTHING);
    });

    it("hides secret senders", () => {
      const lines = describeGuardChange(changeOf(GUARD, moved, { secret: ["ADMITTED"] }));
      assertLines(lines, /^\D+$/, /^\D+$/);
    });

    it("names the ports of a new guard", () => {
      assertLines(describeGuardChange(changeOf({}, GUARD, { operation: "create" })), /tcp\/2377/);
    });
  });

  describe("about a swarm", () => {
    it("names the setting for which a node joins anew", () => {
      const node = { DATA_PORT: "4789" };
      const replaced = changeOf(node, { DATA_PORT: "4790" }, { operation: "replace" });
      assertLines(describeNodeChange(replaced, "n1"), /^will take node n1 out .*\(dataPort\)/);
      assertLines(describeNodeChange(changeOf(node, { REMOVED: "id" }), "n1"), /^will take/);
      assertLines(describeNodeChange(changeOf(node, { PEERS: "more" }), "n1"), NOTHING);
    });

    it("names each node that leaves, is drained or changes its role", () => {
      const recorded = ["a", "b", "c", "d"].map((nodeName) => ({
        id: nodeName,
        nodeName,
        role: "worker",
        availability: "active",
      }));
      const declared = [
        { nodeName: "a" },
        { nodeName: "b", role: "manager" },
        { nodeName: "c", availability: "drain" },
      ] as const;
      assertLines(
        describeRoleChanges(changeOf({}, {}), recorded, declared),
        /node b a manager/,
        /drain node c:/,
        /node d, and remove/,
      );
    });
  });

  describe("about a service", () => {
    const variables = (container: object, Replicas = 2, task = {}) => ({
      OWNER: "me",
      SPEC: JSON.stringify({
        TaskTemplate: { ContainerSpec: { Image: "web:1", ...container }, ...task },
        Mode: { Replicated: { Replicas } },
      }),
    });
    const linesFor = (changed: Variables, more?: Partial<Change>) =>
      describeServiceChange(changeOf(variables({}), changed, more));

    it("names the fields that replace the tasks, without their values", () => {
      const lines = linesFor(variables({ Image: "web:2", Env: ["KEY=hunter2"] }));
      assertLines(lines, /^will replace .*\(Image; Env\)/);
      assert.doesNotMatch(lines.join(), /hunter2|web:2/);
    });

    it("tells scaling, a new placement and an unknown image from a rolling update", () => {
      assertLines(linesFor(variables({}, 1)), /^will remove tasks/);
      assertLines(linesFor(variables({}, 2, { Placement: {} })), /^may replace/);
      assertLines(linesFor({}, { unknown: ["SPEC"] }), /^may replace/);
      assertLines(linesFor({ OWNER: "renamed" }), NOTHING);
    });
  });
});
