import assert from "node:assert/strict";
import { slownessOf } from "../../../../components/etcd/args/flags.ts";
import { deployedMembers, judgeFlags } from "../../../../components/etcd/args/harmfulFlags.ts";
import { EtcdMemberRecord } from "../../../../components/internal/state/records/etcd.ts";
import { storedStep } from "../../../support/stacks/storedSteps.ts";

const MEMBER = {
  memberName: "a",
  token: "t",
  address: "10.0.0.1",
  peerPort: 2380,
  clientPort: 2379,
  flags: {},
  ca: "",
};
const parseEtcdFlags = (FLAGS: string) =>
  EtcdMemberRecord.parse({ ...EtcdMemberRecord.format(MEMBER), FLAGS })?.flags ?? assert.fail();

function judged(flags: string, ...deployed: string[]) {
  const members = deployed.map((text, index) => ({
    memberName: `node${index + 1}`,
    flags: parseEtcdFlags(text),
  }));
  return judgeFlags(parseEtcdFlags(flags), members);
}

function verdict(flags: string, ...deployed: string[]) {
  const { problems, warnings } = judged(flags, ...deployed);
  if (problems.length > 0) return "refused";
  return warnings.length > 0 ? "warned" : "accepted";
}

describe("additional flags of etcd", () => {
  for (const flag of [
    "--force-new-cluster=true",
    "--force-new-cluster=1",
    "--wal-dir=/wal",
    "--unsafe-no-fsync=T",
    "--strict-reconfig-check=false",
    "--v2-deprecation=write-only-drop-data",
    "--experimental-enable-v2v3=v2",
    "--proxy=on",
    "--version=true",
    "--listen-client-http-urls=http://127.0.0.1:2381",
    "--socket-reuse-port=true",
    "--log-outputs=/tmp/stderr",
    "--peer-client-cert-file=/a.pem",
    "--client-cert-allowed-hostname=a",
  ]) {
    it(`${flag} is refused when added, and a warning when deployed`, () => {
      assert.equal(verdict(flag), "refused");
      assert.equal(verdict(flag, "--snapshot-count=5000"), "refused");
      assert.equal(verdict(flag, flag, flag), "warned");
    });
  }

  it("harmless values and tuning are accepted", () => {
    for (const flag of [
      "--force-new-cluster=False",
      "--strict-reconfig-check=true",
      "--proxy=off",
      "--log-outputs=/tmp/log,stderr",
      "--max-wals=9",
      "--listen-metrics-urls=http://127.0.0.1:2381",
    ])
      assert.equal(verdict(flag), "accepted", flag);
  });

  it("a deployed flag that changes to a harmful value is refused", () => {
    assert.equal(verdict("--force-new-cluster=true", "--force-new-cluster=false"), "refused");
  });

  it("a flag that only some members have is a warning, and can be removed", () => {
    const flag = "--force-new-cluster=true";
    assert.equal(verdict(flag, "", flag), "warned");
    assert.equal(verdict("", "", flag), "accepted");
  });

  for (const name of ["wal-dir", "experimental-enable-v2v3"]) {
    const flag = `--${name}=/secret`;
    const other = `--${name}=/other`;

    it(`a deployed ${name} can be neither removed nor changed`, () => {
      assert.equal(verdict("", flag, flag), "refused");
      assert.equal(verdict(other, flag, flag), "refused");
    });

    it(`members that differ in ${name} are refused, whichever value is declared`, () => {
      for (const declared of ["", flag, other]) {
        assert.equal(verdict(declared, "", flag), "refused");
        assert.equal(verdict(declared, flag, ""), "refused");
        assert.equal(verdict(declared, flag, other), "refused");
      }
    });

    it(`no message has the value of ${name}`, () => {
      const results = [judged(flag), judged(flag, flag), judged("", flag), judged("", "", flag)];
      assert.doesNotMatch(JSON.stringify(results), /secret/);
    });
  }

  describe("of the members in the state", () => {
    const token = "etcd-0123456789ab";
    const run = (component: string, values: object) =>
      storedStep(component, "etcd-a", EtcdMemberRecord.format({ ...MEMBER, token, ...values }));
    const runs = [
      run("EtcdMember", {}),
      run("EtcdMember", { memberName: "b", flags: { "wal-dir": "/wal" } }),
      run("EtcdMember", { token: "etcd-ba9876543210", flags: { proxy: "on" } }),
      run("EtcdCluster", { flags: { proxy: "on" } }),
    ];
    const deployed = (token: string | undefined, names: string[]) =>
      deployedMembers(runs, token, names).map(({ memberName, flags }) => ({ memberName, flags }));
    const a = { memberName: "a", flags: {} };
    const b = { memberName: "b", flags: { "wal-dir": "/wal" } };

    it("only the staying members of this cluster count", () => {
      assert.deepEqual(deployed(token, ["a", "b"]), [a, b]);
      assert.deepEqual(deployed(token, ["a", "c"]), [a]);
    });

    it("all members count if every name changes", () => {
      assert.deepEqual(deployed(token, ["c", "d"]), [a, b]);
    });

    it("no member counts for a new cluster", () => {
      assert.deepEqual(deployed(undefined, ["a", "b"]), []);
    });
  });

  it("are read back as they were written", () => {
    const flags = { "feature-gates": "A=true,B=false", cors: "a--b=c" };
    assert.deepEqual(
      EtcdMemberRecord.parse(EtcdMemberRecord.format({ ...MEMBER, flags }))?.flags,
      flags,
    );
  });
});

describe("the factor for the time limits of etcd's scripts", () => {
  it("is the election timeout in whole seconds, from 1 to 50", () => {
    const timeouts = ["500", "1000", "1001", "20000", "999999", "soon"];
    const factors = timeouts.map((timeout) => slownessOf({ "election-timeout": timeout }));
    assert.deepEqual([slownessOf({}), ...factors], [1, 1, 1, 2, 20, 50, 1]);
  });
});
