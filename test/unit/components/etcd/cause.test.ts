import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { naming } from "../../../support/assertions.ts";
import { fakePrograms } from "../../fakes.ts";

const QUORUM = new URL("../../../../components/etcd/scripts/quorum.sh", import.meta.url);
const PEERS = [1, 2, 3]
  .map((each) => `node${each} https://10.0.0.${each}:2379 https://10.0.0.${each}:2380`)
  .join("\n");

const ELECTION =
  "raft2026/12/30 18:42:11 INFO: 8e9e05c52164694d is starting a new election at term 9";
const REJECTED =
  'rejected connection from "10.0.0.2:47282" (error "remote error: tls: bad certificate", ServerName "")';
const peerError = (error: string) =>
  `health check for peer be91ddec1fb3 could not connect: ${error}`;
const outsideValidity = (side: string) =>
  peerError(
    `x509: certificate has expired or is not yet valid: current time 2026-12-30T18:42:11Z is ${side} 2026-12-30T19:39:26Z`,
  );
const REFUSED = peerError("dial tcp 10.0.0.3:2380: connect: connection refused");
const WRONG_SOURCE = "x509: certificate is valid for 10.0.0.2, 127.0.0.1, not 10.0.0.22";

/**
 * Returns the error that quorum.sh prints for a cluster without a quorum. The log of member node1
 * already contains `earlier`, and gains `lines` while the script watches the log. `curl` is the
 * shell code that stands in for curl; by default no member listens.
 */
function failure(
  lines: readonly string[],
  earlier: readonly string[] = [],
  supervisor = "nohup",
  curl = "exit 7",
): string {
  const { folder, program, sh } = fakePrograms();
  const log = join(folder, "log");
  writeFileSync(log, earlier.map((line) => `${line}\n`).join(""));
  writeFileSync(join(folder, "lines"), lines.map((line) => `${line}\n`).join(""));
  program("sleep", `cat ${folder}/lines >>${log}`);
  program("journalctl", "exit 1");
  program("curl", `cd ${folder}; ${curl}`);
  program("etcdctl", `echo "$*" >>${folder}/requests; exit 1`);
  const noQuorum = `LOG=${log}; is_every_member_healthy() { false; }; list_healthy_urls() { :; }
    list_unhealthy_members() { echo node1; }; await_all_healthy`;
  const variables = {
    NAME: "node1",
    PEERS,
    SUPERVISOR: supervisor,
    TIMEOUT: "0",
    OWNER: "dockernet/vms",
    LAB_RECOVER: "npx lab recover vms",
  };
  const { status, stderr } = sh(etcdScriptText(QUORUM, noQuorum, variables));
  assert.equal(status, 1, stderr);
  return stderr;
}

describe("the error of an etcd cluster without a quorum", () => {
  for (const [what, line, values, advisesRecover] of [
    ["a certificate that is not valid yet", outsideValidity("before"), ["timedatectl"], false],
    ["an expired certificate", outsideValidity("after"), ["rotation"], false],
    [
      "an unknown CA",
      peerError("x509: certificate signed by unknown authority"),
      ["rotation"],
      false,
    ],
    ["a peer that refuses connections", REFUSED, ["node3", "2380"], true],
    [
      "a peer that times out",
      peerError("dial tcp 10.0.0.2:2380: i/o timeout"),
      ["node2", "2380"],
      true,
    ],
    [
      "a wrong source address",
      `rejected connection from "10.0.0.22:40100" (error "${WRONG_SOURCE}", ServerName "")`,
      ["node2", "10.0.0.22", "get 10.0.0.1 ", "src 10.0.0.2\n", "get 10.0.0.3 ", "src 10.0.0.2\n"],
      false,
    ],
    [
      "a wrong source address in a JSON log",
      JSON.stringify({
        msg: "rejected connection on peer endpoint",
        "remote-addr": "10.0.0.22:40100",
        error: WRONG_SOURCE,
      }),
      ["node2", "10.0.0.22", "get 10.0.0.1 ", "src 10.0.0.2\n"],
      false,
    ],
  ] as const) {
    it(`shows the log line for ${what} once, with its fix`, () => {
      const message = failure([line, REJECTED, line, REJECTED, ELECTION]);
      naming(line, "Fix:", ...values)({ message });
      assert.equal(message.split(line).length, 2, message);
      assert.ok(!message.includes(REJECTED) && !message.includes(ELECTION), message);
      assert.equal(message.includes("lab recover vms --from node1"), advisesRecover);
    });
  }

  it("shows the rejected TLS connection if no log line gives a more specific cause", () => {
    naming(REJECTED, "Fix:", "date -u")({ message: failure([REJECTED, ELECTION]) });
  });

  it("shows the end of the log and no fix if a cause was logged only before the script watched", () => {
    const message = failure([ELECTION], [REFUSED]);
    naming(ELECTION)({ message });
    assert.doesNotMatch(message, /Fix:/);
  });

  const LISTENS = 'case "$*" in *time_connect*) echo 0.001 ;; esac';
  const SLOW_METRICS = `${LISTENS}; case "$*" in *10.0.0.2:2379/metrics) echo x >>asked; syncs=$(wc -l <asked)
    echo etcd_disk_wal_fsync_duration_seconds_sum $((4 * syncs))
    echo etcd_disk_wal_fsync_duration_seconds_count $((1000 + syncs)) ;; esac`;
  /** An idle member syncs only for a request that goes through the Raft log. */
  const IDLE_METRICS = `${LISTENS}; case "$*" in *10.0.0.2:2379/metrics) syncs=$(cat requests | grep -c 'alarm list')
    echo etcd_disk_wal_fsync_duration_seconds_sum $((4 * syncs))
    echo etcd_disk_wal_fsync_duration_seconds_count $((1000 + syncs)) ;; esac`;
  const SLOW_3_5 =
    '{"level":"warn","msg":"slow fdatasync","took":"4.0013s","expected-duration":"1s"}';
  const SLOW_3_4 = "W | wal: sync duration of 4.0013s, expected less than 1s";
  for (const [what, line, curl, member] of [
    ["the log of etcd 3.5", SLOW_3_5, LISTENS, "node1"],
    ["the log of etcd 3.4", SLOW_3_4, LISTENS, "node1"],
    ["a peer's metrics", ELECTION, SLOW_METRICS, "node2"],
    ["an idle peer's metrics", ELECTION, IDLE_METRICS, "node2"],
  ] as const) {
    it(`names a slow disk from ${what}, and neither the peer port nor a recovery`, () => {
      const message = failure([line, REFUSED], [], "nohup", curl);
      naming(`disk of ${member} `, "4 s", "election-timeout", "20")({ message });
      assert.doesNotMatch(message, /2380|lab recover/);
    });
  }

  it("names a blocked peer port, but no recovery, if all members listen for clients", () => {
    const message = failure(
      [REFUSED],
      [],
      "nohup",
      `case "$*" in *:2380*) exit 7 ;; esac; ${LISTENS}`,
    );
    naming("node3", "2380")({ message });
    assert.doesNotMatch(message, /lab recover/);
  });

  it("does not suggest `lab recover` if the member's log cannot be read", () => {
    assert.doesNotMatch(failure([], [], "systemd"), /lab recover/);
  });
});
