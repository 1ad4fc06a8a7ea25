import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { fakePrograms } from "../../fakes.ts";

const MEMBER = new URL("../../../../components/etcd/scripts/member.sh", import.meta.url);
const OWN = "b2, started, b, http://10.0.0.2:2380, http://10.0.0.2:2379, false";
const OTHER = "a1, started, a, http://10.0.0.1:2380, http://10.0.0.1:2379, false";

/** Undoes a member with data. `cluster` replaces the functions that ask etcd. */
function undo(state: "new" | "existing", cluster: string) {
  const { folder, sh } = fakePrograms();
  const code = `cd ${folder}; set -eu; mkdir -p state/data/member
    STATE=$PWD/state PRIVATE=$PWD/private LOG=$PWD/log CERTIFICATES=$PWD/certificates
    echo "--initial-cluster-state ${state}" >state/bootstrap
    as_root() { :; }; refuse_if_data() { :; }; is_foreign_member() { false; }; with_install_lock() { :; }
    remove_unit() { :; }; stop_nohup() { :; }
    find_cluster() { cluster_urls=url; }; list_member_rows() { printf '%s\\n' '${OTHER}' '${OWN}'; }
    remove_member() { removal_error=; echo "$2" >removed; }
    ${cluster}
    VERB=up LEAVE_SEC=0 tls_folder=
    down`;
  const place = { ADDRESS: "10.0.0.2", PEER_PORT: "2380", CLIENT_PORT: "2379" };
  const { status } = sh(etcdScriptText(MEMBER, code, { NAME: "b", TOKEN: "t", ...place }));
  const has = (name: string) => existsSync(join(folder, name));
  return { status, hasLeft: has("removed"), isWiped: !has("state") };
}

describe("the undo of an etcd member's first up", () => {
  const STAYS = { status: 1, hasLeft: false, isWiped: false };
  const IS_WIPED = { status: 0, hasLeft: false, isWiped: true };
  const CASES: [what: string, state: "new" | "existing", cluster: string, result: object][] = [
    ["leaves, and then wipes", "existing", ":", { ...IS_WIPED, hasLeft: true }],
    ["stays if the removal fails", "existing", "remove_member() { removal_error=; false; }", STAYS],
    ["stays if the cluster is silent", "existing", "find_cluster() { false; }", STAYS],
    ["stays if the list of members fails", "existing", "list_member_rows() { false; }", STAYS],
    [
      "wipes a member that the cluster lacks",
      "existing",
      `list_member_rows() { echo '${OTHER}'; }`,
      IS_WIPED,
    ],
    [
      "stays if it cannot read how it has started",
      "existing",
      "find_cluster() { false; }; cat() { false; }",
      STAYS,
    ],
    ["wipes the only member", "new", `list_member_rows() { echo '${OWN}'; }`, IS_WIPED],
    ["wipes a founder without a quorum", "new", "find_cluster() { false; }", IS_WIPED],
  ];
  for (const [what, state, cluster, result] of CASES)
    it(what, () => assert.deepEqual(undo(state, cluster), result));
});
