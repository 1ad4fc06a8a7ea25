import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { scratchFolder } from "../../../support/workshop.ts";
import { fakePrograms } from "../../fakes.ts";

const MEMBER = new URL("../../../../components/etcd-cluster/member.sh", import.meta.url);
const RESTORE = new URL("../../../../lab/operate/backup/restore.sh", import.meta.url);

/**
 * Creates a fake etcd member with data in a scratch folder. `programs` maps the name of each fake
 * host program to its shell code.
 */
function member(script: URL, programs: Readonly<Record<string, string>>) {
  const { program, sh } = fakePrograms();
  const state = scratchFolder();
  for (const [name, text] of Object.entries({ systemctl: "exit 3", ...programs }))
    program(name, text);
  mkdirSync(join(state, "data"));
  writeFileSync(join(state, "data/wal"), "all writes");
  const paths = `STATE=${state} DATA=${state}/data ASIDE=${state}/aside`;
  const variables = { NAME: "of-a-test", ALONE: "other lost", SOURCE: "package" };
  return {
    state,
    program,
    run: (verb: string) => sh(etcdScriptText(script, `${paths}\n${verb}`, variables)).status,
  };
}

describe("the data of an etcd member", () => {
  it("is not moved aside for a restore if pidof cannot tell whether etcd is running", () => {
    const { state, program, run } = member(RESTORE, { pidof: "exit 127" });
    assert.notEqual(run("halt"), 0);
    assert.deepEqual(readdirSync(state), ["data"]);
    program("pidof", "exit 1");
    assert.equal(run("halt"), 0);
    assert.deepEqual(readdirSync(state), ["aside"]);
  });

  const copy = (state: string) => readFileSync(join(state, "data.before-lost/wal"), "utf8");

  it("is fully copied before a forced new cluster, even after an interrupted copy", () => {
    const { state, program, run } = member(MEMBER, {
      env: "exit 1",
      cp: 'mkdir "$3"; echo all >"$3/wal"; exit 1',
    });
    assert.notEqual(run("go_on_alone"), 0);
    program("cp", 'exec /bin/cp "$@"');
    run("go_on_alone");
    assert.equal(copy(state), "all writes");
  });

  it("is copied and then wiped before the member joins a recovered cluster", () => {
    const { state, run } = member(MEMBER, {});
    assert.equal(run("find_cluster() { :; }; enter() { :; }; after_the_loss"), 0);
    assert.deepEqual([existsSync(join(state, "data")), copy(state)], [false, "all writes"]);
  });

  it("is not put through an earlier quorum-loss recovery again during a repair", () => {
    const silent =
      "own_urls; healthy() { :; }; find_cluster() { false; }; SUPERVISOR=nohup; unchanged_nohup() { :; }";
    const exitCodes = [true, false].map((isRepair) =>
      member(MEMBER, {}).run(
        `${silent}; after_the_loss() { exit 7; }; repairing() { ${isRepair}; }; resume`,
      ),
    );
    assert.deepEqual(exitCodes, [0, 7]);
  });

  it("is neither copied nor deleted if the member cannot be stopped", () => {
    const { state, run } = member(MEMBER, { systemctl: '[ "$1" != stop ] && echo activating' });
    for (const verb of ["wipe", "stop_and_copy"]) assert.notEqual(run(verb), 0);
    assert.deepEqual(readdirSync(state), ["data"]);
  });
});

describe("an etcd member that acquires the cluster-wide lock", () => {
  const FREE_TURN = "since=1 alarm= CLUSTER=any; claim() { :; }; revision() { :; }";

  it("retries if the cluster briefly has no quorum while another member restarts", () => {
    const { state, run } = member(MEMBER, {});
    const failsOnce = `ctl() { if mkdir ${state}/asked; then return 1; fi; echo "lease 7a granted with TTL(60s)"; }`;
    assert.equal(run(`${FREE_TURN}; ${failsOnce}; take_turn; [ "$lease" = 7a ]`), 0);
  });

  it("fails if it cannot read whether another member's change failed", () => {
    const hasTurn = "since=1 alarm= CLUSTER=any TURN_SEC=1; grant_lease() { :; }; claim() { :; }";
    const exitCodes = [0, 1].map((code) =>
      member(MEMBER, {}).run(`${hasTurn}; ctl() { return ${code}; }; take_turn`),
    );
    assert.deepEqual(exitCodes, [0, 1]);
  });

  it("gives up if the quorum does not return", () => {
    assert.equal(
      member(MEMBER, {}).run(`${FREE_TURN}; TURN_SEC=1; ctl() { return 1; }; take_turn`),
      1,
    );
  });
});
