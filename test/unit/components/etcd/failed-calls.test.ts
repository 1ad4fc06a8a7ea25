import assert from "node:assert/strict";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { fakePrograms } from "../../fakes.ts";

const MEMBER = new URL("../../../../components/etcd/scripts/member.sh", import.meta.url);
const ROWS = ["a1", "b2"]
  .map((id) => `${id}, started, ${id}, http://${id}:2380, http://${id}:2379, false`)
  .join("\n");

/** Runs shell code for the member a1, in an empty folder that is the member's state folder. */
function run(code: string) {
  const { folder, sh } = fakePrograms();
  const setUp = `cd ${folder}; STATE=$PWD UNIT_FILE=$PWD/unit PID_FILE=$PWD/pid; read_own_urls`;
  const variables = { NAME: "a1", TOKEN: "t", SUPERVISOR: "systemd", ALONE: "a1 lost", ROWS };
  const { status, stdout } = sh(etcdScriptText(MEMBER, `${setUp}\n${code}`, variables));
  return { status, printed: stdout.trim() };
}

describe("an etcd member whose configuration has changed", () => {
  const CHANGED = `is_running_as_configured() { false; }; is_etcd_running() { :; }
    find_cluster() { cluster_urls=url; }; list_member_rows() { echo "$ROWS"; }
    with_cluster_lock() { echo locked; }; start_etcd() { echo unlocked; }`;
  const CASES: [what: string, cluster: string, restart: string][] = [
    ["the list of members fails", "list_member_rows() { false; }", "locked"],
    ["one search for the cluster fails", "find_cluster() { ! mkdir asked; }", "locked"],
    ["the cluster has no quorum", "find_cluster() { false; }", "unlocked"],
    ["it is the only member", 'list_member_rows() { echo "$ROWS" | head -n 1; }', "unlocked"],
  ];
  for (const [what, cluster, restart] of CASES) {
    it(`restarts ${restart} if ${what}`, () =>
      assert.equal(run(`${CHANGED}; ${cluster}; apply_configuration voter`).printed, restart));
  }

  it("restarts only if the cluster lists its members and the other member is healthy", () => {
    const statusWith = (cluster: string) =>
      run(`TURN_SEC=0 HEALTH_SEC=0; print_member_id() { echo a1; }
        list_member_rows() { echo "$ROWS"; }; list_healthy_urls() { echo "$1"; }
        ${cluster}; await_safe_restart`).status;
    const clusters = [":", "list_member_rows() { false; }", "list_healthy_urls() { :; }"];
    assert.deepEqual(clusters.map(statusWith), [0, 1, 1]);
  });
});

describe("an etcd member's script", () => {
  it("does not repeat a recovery if the record of that recovery cannot be read", () => {
    const recorded = 'echo "$ALONE" >alone; cat() { false; }';
    const result = run(`${recorded}; if has_pending_recovery; then echo again; fi`);
    assert.deepEqual(result, { status: 1, printed: "" });
  });

  it("gives up joining if the cluster keeps refusing the member", () => {
    const refusing = `CATCH_UP_SEC=3; sleep() { :; }; take_cluster_lock() { :; }
      try_to_join() { echo attempt; postpone_join full; }`;
    const result = run(`${refusing}; join_cluster`);
    assert.deepEqual(result, { status: 1, printed: "attempt\nattempt\nattempt" });
  });

  it("reads a missing etcd.service in the words of old and new systemd, and fails otherwise", () => {
    const enablementFor = (answer: string) =>
      run(`is_booted_with_systemd() { :; }; systemctl() { echo '${answer}' >&2; false; }
        print_packaged_enablement`);
    const missing = { status: 0, printed: "not-found" };
    const noFile = "No such file or directory";
    assert.deepEqual(enablementFor("not-found"), missing);
    assert.deepEqual(
      enablementFor(`Failed to get unit file state for etcd.service: ${noFile}`),
      missing,
    );
    assert.equal(enablementFor(`Failed to connect to bus: ${noFile}`).status, 3);
  });
});
