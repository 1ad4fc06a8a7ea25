import assert from "node:assert/strict";
import { formatEtcdFlags, parseEtcdFlags } from "../../../../components/etcd-cluster/flags.ts";
import { judgeFlags } from "../../../../components/etcd-cluster/harmfulFlags.ts";

function verdict(flags: string, ...deployed: string[]) {
  const { problems, warnings } = judgeFlags(parseEtcdFlags(flags), deployed.map(parseEtcdFlags));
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
      assert.equal(verdict(flag, "", flag), "warned");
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

  it("a deployed flag can be removed, unless the members would lose their log", () => {
    assert.equal(verdict("", "--force-new-cluster=true"), "accepted");
    assert.equal(verdict("", "--wal-dir=/wal"), "refused");
    assert.equal(verdict("--wal-dir=/other", "--wal-dir=/wal"), "refused");
  });

  it("are read back as they were written", () => {
    const flags = { "feature-gates": "A=true,B=false", cors: "a--b=c" };
    assert.deepEqual(parseEtcdFlags(formatEtcdFlags(flags)), flags);
  });
});
