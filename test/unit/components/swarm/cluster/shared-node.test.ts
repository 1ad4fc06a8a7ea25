import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../../fakes.ts";

const NODE = readScript(
  new URL("../../../../../components/swarm/cluster/node.sh", import.meta.url),
);
// These functions would read or change this machine.
const STUBS = [
  "add_reattach_unit",
  "remove_reattach_unit",
  "check_address",
  "check_no_cluster_store",
  "check_no_excluding_setting",
  "restart_if_gossip_is_stuck",
].map((name) => `${name}() { :; }`);
const SCRIPT = [NODE, ...STUBS].join("\n");
const SWARM = { ADDRESS: "10.0.0.11", DATA_ADDRESS: "10.0.0.11", DATA_PORT: "4789" };
const POOLS = { POOLS: "10.20.0.0/16", POOL_PREFIX: "24" };
const [A, B] = ["dockernet/a", "dockernet/b"];

/** A first manager that has no container, service or network, so only its stacks keep it. */
function manager() {
  const { folder, program, sh } = fakePrograms();
  const state = join(folder, "dockernet-swarm");
  const swarm = join(folder, "swarm-id");
  program("id", "echo 0");
  program("curl", "exit 7");
  program(
    "docker",
    `if [ -e ${swarm} ]; then state=active id=$(cat ${swarm}); else state=inactive id=; fi
    case "$*" in
      *DockerRootDir*) echo ${folder} ;;
      *LocalNodeState*NodeID*) echo $state n1 $id ;;
      *LocalNodeState*) echo $state ;;
      *NodeID*) echo n1 ;;
      *DataPathPort*) echo "4789 [10.20.0.0/16] 24" ;;
      *Swarm.Cluster*) echo $id ;;
      "swarm join-token"*) echo t1 ;;
      "swarm init"*) echo c$$ >${swarm} ;;
      "swarm leave"*) rm ${swarm} ;; esac`,
  );
  const attempt = (verb: string, variables: Record<string, string>) =>
    sh(withVerbs(SCRIPT), { verb, env: { TMPDIR: folder, ...SWARM, ...POOLS, ...variables } });
  return {
    attempt,
    run(verb: string, variables: Record<string, string>) {
      const { status, stdout, stderr } = attempt(verb, variables);
      assert.equal(status, 0, stderr);
      return stdout;
    },
    /** Leaves the node as the up of release 2.0.0 does. */
    markAsRelease(owner: string) {
      mkdirSync(state);
      writeFileSync(join(state, "owner"), `${owner}\n`);
      writeFileSync(swarm, "c1");
    },
    /** Does what the stored down of release 2.0.0 does on a node that others use. */
    giveUpAsRelease(owner: string) {
      writeFileSync(join(state, "owner"), "");
      writeFileSync(join(state, "kept"), `${owner}\n`);
    },
    addRaftData: () => mkdirSync(join(folder, "swarm/raft"), { recursive: true }),
    leaveByHand: () => rmSync(swarm),
    mark: () => readFileSync(join(state, "owner"), "utf8").trim(),
    swarmId: () => (existsSync(swarm) ? readFileSync(swarm, "utf8") : undefined),
    isAsBefore: () => !existsSync(swarm) && !existsSync(state),
    stacks: () => sh(`${SCRIPT}\nowned`).stdout.match(/[^\t\n]+$/gm) ?? [],
  };
}

describe("a swarm node that several stacks declare", () => {
  for (const [first, last] of [
    [A, B],
    [B, A],
  ] as const) {
    it(`stays after the down of ${first}, and leaves with ${last}`, () => {
      const node = manager();
      node.run("up", { STACK: A });
      const id = node.swarmId();
      node.run("up", { STACK: B });
      assert.deepEqual(node.stacks(), [A, B]);
      node.run("down", { STACK: first });
      assert.deepEqual([node.swarmId(), node.stacks()], [id, [last]]);
      node.run("down", { STACK: last });
      assert.ok(node.isAsBefore());
    });
  }

  it("keeps the mark of a stack of 2.0.0 while another stack comes and goes", () => {
    const node = manager();
    node.markAsRelease(A);
    node.run("up", { STACK: B });
    assert.deepEqual([node.mark(), node.stacks()], [A, [A, B]]);
    node.run("down", { STACK: B });
    assert.deepEqual([node.swarmId(), node.mark(), node.stacks()], ["c1", A, [A]]);
  });

  it("leaves with the new stack after the stack of 2.0.0 has given the node up", () => {
    const node = manager();
    node.markAsRelease(A);
    node.run("up", { STACK: B });
    node.giveUpAsRelease(A);
    node.run("down", { STACK: B });
    assert.ok(node.isAsBefore());
  });

  it("stays in its swarm and loses its mark when the stack of 2.0.0 is updated", () => {
    const node = manager();
    node.markAsRelease(A);
    node.run("update", { STACK: A });
    assert.deepEqual([node.swarmId(), node.mark(), node.stacks()], ["c1", "", [A]]);
  });

  it("forgets the former name of a stack that is renamed, or that drops its owner", () => {
    for (const former of [
      { STACK: A, OWNER: "" },
      { STACK: B, OWNER: A },
    ]) {
      const node = manager();
      node.run("up", former);
      node.run("update", { STACK: B, FORMER_OWNER: A });
      assert.deepEqual(node.stacks(), [B]);
    }
  });

  it("refuses a stack with another owner, and ignores that stack's down", () => {
    const node = manager();
    node.run("up", { STACK: A, OWNER: "shop/one" });
    assert.equal(node.attempt("up", { STACK: B, OWNER: "shop/two" }).status, 1);
    node.run("down", { STACK: B, OWNER: "shop/two" });
    assert.deepEqual(node.stacks(), ["shop/one"]);
    node.run("down", { STACK: A, OWNER: "shop/one" });
    assert.ok(node.isAsBefore());
  });

  it("does not list a stack whose up has failed", () => {
    const node = manager();
    node.run("up", { STACK: A });
    node.addRaftData();
    assert.equal(node.attempt("up", { STACK: B, JOIN: "10.0.0.12", CLUSTER: "other" }).status, 1);
    assert.deepEqual(node.stacks(), [A]);
  });

  // `lab sweep` sets only OWNER.
  it("stays in a sweep of either environment, and leaves in the sweep of the last", () => {
    for (const [first, last] of [
      [A, B],
      [B, A],
    ] as const) {
      const node = manager();
      node.markAsRelease(A);
      node.run("up", { STACK: B });
      node.run("down", { OWNER: first });
      assert.deepEqual([node.swarmId(), node.stacks()], ["c1", [last]]);
      node.run("down", { OWNER: last });
      assert.ok(node.isAsBefore());
    }
  });

  it("counts as lost for the second stack once the first stack has created a new swarm", () => {
    const node = manager();
    const printedForA = node.run("up", { STACK: A });
    const printedForB = node.run("up", { STACK: B });
    const probe = (STACK: string, PULUMI_COMMAND_STDOUT: string) => {
      const { status, stderr } = node.attempt("holds", { STACK, PULUMI_COMMAND_STDOUT });
      return [status, /<dockernet:probe> (\w+)/.exec(stderr)?.[1]];
    };
    assert.deepEqual(probe(B, printedForB), [0, undefined]);
    node.leaveByHand();
    node.run("up", { STACK: A });
    assert.deepEqual(probe(B, printedForB), [0, "lost"]);
    assert.deepEqual(probe(A, printedForA), [1, undefined]);
    node.run("update", { STACK: B });
    assert.deepEqual(node.stacks(), [A, B]);
  });
});
