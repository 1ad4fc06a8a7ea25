import assert from "node:assert/strict";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import { deletedBy } from "../../../lab/operate/state/dataLoss.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { lostSettingsProblem } from "../../../stacks/settings/displaced.ts";
import { withPreset } from "../../../stacks/settings/presets.ts";
import { RELEASES } from "../../support/released/releases.ts";
import { readStored } from "../../support/released/stored.ts";

const stateOf = (commit: string): StoredResource[] =>
  JSON.parse(readStored(commit).state).deployment.resources;

function problemOf(stack: string, own: Record<string, string>, state: readonly StoredResource[]) {
  const config = parseConfig({ project: "dockernet", stack }, withPreset(stack, own));
  return lostSettingsProblem({ ...config, given: Object.keys(own) }, state);
}

const resource = (types: string, name: string, outputs = {}): StoredResource => ({
  urn: `urn:pulumi:swarm::dockernet::${types}::${name}`,
  type: types.split("$").at(-1) ?? "",
  outputs,
});
const swarmNode = (host: string, pool = "10.20.0.0/16") =>
  resource("dockernet:index:SwarmCluster$command:remote:Command", `swarm-${host}@${host}`, {
    stdin: `ADDRESS='10.0.0.1'\nPOOLS='${pool}'\n`,
  });
const practiceNodes = (...numbers: number[]) =>
  numbers.map((number) => resource("dockernet:index:PracticeNode", `docker-node${number}`));

describe("the guard against default settings replacing a lost settings file", () => {
  for (const { commit } of RELEASES) {
    it(`refuses defaults that would remove a lab from the state of release ${commit}`, () => {
      const state = stateOf(commit);
      assert.match(problemOf("mine", {}, state) ?? "", /\boverlay\b/);
      assert.match(problemOf("mine", { probes: "false" }, state) ?? "", /\boverlay\b/);
      assert.match(problemOf("swarm", {}, state) ?? "", /\bcounter\b/);
      const withPractice = problemOf("practice", {}, state);
      if (readStored(commit).application) assert.match(withPractice ?? "", /\bapp\b/);
      else assert.equal(withPractice, undefined);
      assert.equal(problemOf("mine", { labs: '["ports"]' }, state), undefined);
    });
  }

  it("accepts defaults for a new environment, or for one built from the defaults", () => {
    assert.equal(problemOf("mine", {}, []), undefined);
    assert.equal(
      problemOf("swarm", {}, [...practiceNodes(1, 2), swarmNode("docker-node1")]),
      undefined,
    );
  });

  it("refuses defaults that would remove a practice node beyond the preset's count", () => {
    assert.match(problemOf("swarm", {}, practiceNodes(1, 2, 3)) ?? "", /docker-node3/);
    assert.equal(problemOf("swarm", { swarm: '{"nodes":2}' }, practiceNodes(1, 2, 3)), undefined);
  });

  it("refuses defaults that would drop a user's host, even one named like a practice node", () => {
    assert.match(problemOf("swarm", {}, [swarmNode("docker-node1")]) ?? "", /docker-node1/);
    assert.equal(problemOf("swarm", { hosts: "[]" }, [swarmNode("docker-node1")]), undefined);
  });

  it("refuses defaults that would change a swarm's address pool", () => {
    const state = [...practiceNodes(1, 2), swarmNode("docker-node1", "10.21.0.0/16")];
    assert.match(problemOf("swarm", {}, state) ?? "", /10\.21\.0\.0\/16/);
    assert.equal(problemOf("swarm", { swarm: '{"pool":"10.20.0.0/16"}' }, state), undefined);
  });
});

describe("the list of data that an update would delete", () => {
  const names = (op: string, state: readonly StoredResource[]) =>
    deletedBy(state.map(({ urn }) => ({ op, urn }))).map((each) => each.split(" ").at(-1));

  for (const { commit } of RELEASES) {
    it(`names the practice nodes for the state of ${commit}`, () => {
      const nodes = ["docker-node1", "docker-node2"];
      for (const op of ["delete", "replace"]) {
        assert.deepEqual(names(op, stateOf(commit)), nodes);
      }
      for (const op of ["same", "update", "create"])
        assert.deepEqual(names(op, stateOf(commit)), []);
    });
  }

  it("includes the disk of a virtual machine", () => {
    const script = (name: string) =>
      resource("dockernet:index:PracticeVm$command:local:Command", name);
    assert.deepEqual(names("delete", [script("docker-node1"), script("docker-node2-ready")]), [
      "docker-node1",
    ]);
  });
});
