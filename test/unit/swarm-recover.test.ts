import assert from "node:assert/strict";
import type { Found } from "../../lab/checks/from.ts";
import type { Result } from "../../lab/checks/verify.ts";
import type { HostSession } from "../../lab/observe/session.ts";
import { containerUrns, detachedSteps } from "../../lab/repair/detached.ts";
import { lossSteps } from "../../lab/repair/managers.ts";
import { failedParts, imageScripts, swarmSteps } from "../../lab/repair/swarm.ts";
import { type FoundNode, losesQuorum, type NodeState } from "../../lab/repair/swarmNodes.ts";
import type { Outputs } from "../../lab/state/outputs.ts";
import { withStale } from "../../lab/state/rerun.ts";
import type { Resource } from "../../lab/state/stackExport.ts";
import type { Check } from "../../stacks/checks/schema.ts";

describe("lab recover of a swarm that has lost nodes", () => {
  // The states of the managers a, b and c and of the worker d, whether they have a quorum, and the findings.
  const CASES: [states: string, hasQuorum: boolean, ...found: string[]][] = [
    ["there there there", true],
    ["there there silent", true],
    ["there there removed", true],
    ["there there removed left", true, "node-left d"],
    ["there there excluded excluded", true, "node-excluded c, d", "node-left c, d"],
    ["left there there", true, "first-manager-left a"],
    ["excluded there there", true, "node-excluded a", "first-manager-left a"],
    ["there apart apart", true, "swarm-held b, c"],
    ["there removed left", false, "majority-lost a", "node-left c"],
    ["removed left there", false, "majority-lost c", "first-manager-left a", "node-left b"],
    ["left silent there", false, "first-manager-left a", "swarm-held b, c"],
    ["there removed silent", false, "swarm-held a, c"],
    ["there silent silent", false, "swarm-held a, b, c"],
    ["there silent excluded", false, "swarm-held a, b, c"],
    ["there excluded excluded", false, "swarm-held a, b, c"],
    ["silent removed removed", false, "swarm-held a"],
    ["excluded left silent", false, "node-left b", "swarm-held a, c"],
    ["left left removed", false, "node-left a, b"],
    ["left left left", false, "node-left a, b, c"],
  ];
  const steps = (words: string, hasQuorum: boolean, managers = [..."abc"]) => {
    const states = new Map(words.split(" ").map((state, index) => ["abcd".charAt(index), state as NodeState]));
    return lossSteps("s", { managers, states, hasQuorum, off: [] });
  };
  const found = (...of: Parameters<typeof steps>) => steps(...of).map(({ id, on }) => `${id} ${on}`);

  for (const [states, hasQuorum, ...expected] of CASES) {
    it(`${states}, ${hasQuorum ? "with" : "without"} a quorum`, () =>
      assert.deepEqual(found(states, hasQuorum), expected));
  }
  it("takes a swarm for one without a quorum while its leader, which has not noticed, still lists the managers", () => {
    const listed = ["a", "b", "c", "d"].map((name) => ({
      id: `id-${name}`,
      name,
      role: name === "d" ? "worker" : "manager",
    }));
    const loses = (found: Readonly<Record<string, FoundNode>>) => losesQuorum(listed, new Map(Object.entries(found)));
    const there = (name: string): FoundNode => ({ state: "there", nodeId: `id-${name}` });
    assert.equal(loses({ a: there("a"), b: { state: "left" }, c: { state: "removed" } }), true);
    assert.equal(loses({ a: there("a"), b: { state: "left" }, c: there("other") }), true);
    assert.equal(loses({ a: there("a"), b: there("b"), c: { state: "left" }, d: { state: "left" } }), false);
    assert.equal(loses({ a: there("a"), b: { state: "silent" }, c: { state: "silent" } }), false);
  });
  it("lets the other managers that are left of an even number join again, which know only those of before", () => {
    assert.deepEqual(found("there there left left", false, [..."abcd"]), ["majority-lost a", "node-left c, d, b"]);
    assert.match(steps("there there left removed", false, [..."abcd"])[0]?.what ?? "", /: c, d /);
  });
});

describe("lab recover of a swarm", () => {
  const common = { id: "11.1-x", row: "11.1", lab: "swarm", title: "it does", on: "a" };
  const nodes: Check = { ...common, kind: "swarmNodes", expect: { a: "manager" } };
  const service = (name: string): Check => ({ ...common, kind: "swarmService", service: name, expect: ["a"] });
  const result = (check: Check, passed: boolean, id?: Found["id"]): Result => ({
    ...{ check, passed, actual: "1 of 2 run, on a", ms: 1 },
    ...(id !== undefined && { found: [{ id }] }),
  });
  const script = (component: string, name: string) =>
    ({
      urn: `urn:pulumi:s::p::dockernet:index:Lab$dockernet:index:${component}$command:remote:Command::${name}`,
      type: "command:remote:Command",
    }) as Resource;
  const resources = [
    ...["swarm-a", "swarm-roles@a"].map((name) => script("SwarmCluster", name)),
    ...["redis@a", "web@a"].map((name) => script("SwarmService", name)),
    ...["demo@a", "demo-user-1@b"].map((name) => script("SwarmNetwork", name)),
  ];
  const chosen = (...results: Result[]) => failedParts(results, resources).map(({ urn }) => urn.split("::").at(-1));

  it("recreates a network that the managers do not have, and none that they could not be asked for", () => {
    const check: Check = {
      ...common,
      ...{ kind: "swarmNetwork", network: "demo", expect: { subnet: "10.10.0.0/24", attachable: true } },
    };
    assert.deepEqual(chosen(result(check, false, "no-network")), ["demo@a"]);
    assert.deepEqual(chosen(result(check, false)), []);
  });

  it("recreates containers that are no longer on their networks", async () => {
    const container = (name: string, on: string) => ({
      ...{ id: `container:${name}@${on}`, kind: "container" as const, name, lab: "swarm", in: `host:${on}`, facts: {} },
    });
    const demo = {
      id: "network:demo@a",
      kind: "network" as const,
      name: "demo",
      lab: "swarm",
      in: "host:a",
      facts: {},
    };
    const there = [container("t1", "a"), container("t2", "a")];
    const topology = {
      nodes: [...there, demo],
      links: there.map(({ id }) => ({ kind: "attached" as const, from: id, to: demo.id, facts: {} })),
    };
    const running = (name: string, addresses: object) => [name, { name, running: true, addresses }] as const;
    const seen = { containers: async () => new Map([running("t1", { demo: "10.0.0.2" }), running("t2", {})]) };
    const [detached] = await detachedSteps(
      "s",
      { checks: [nodes], topology, hosts: {} } as unknown as Outputs,
      () => seen as unknown as HostSession,
    );
    assert.equal(detached?.on, "container:t2@a");
    assert.match(detached.what, /: t2 on a \(demo\)$/);
    const of = (urn: string, name: string, on: string) =>
      ({
        urn,
        type: "docker:index/container:Container",
        outputs: { name },
        provider: `urn::${on}::id`,
      }) as unknown as Resource;
    const all = [of("1", "t1", "a"), of("2", "t2", "a"), of("3", "t2", "b")];
    assert.deepEqual(containerUrns([detached.on], all), ["2"]);
  });

  it("sends images again to hosts that lack one", () => {
    const copies = ["tiny-a-sent", "web-b-sent"].map((name) => ({
      ...script("ImageCopy", name),
      urn: script("ImageCopy", name).urn.replace("remote:", "local:"),
    }));
    assert.deepEqual(imageScripts(["b"], copies), [copies[1]?.urn]);
  });

  it("runs scripts again by another update in the state, with which secrets stay encrypted", () => {
    const secret = { "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270", ciphertext: "x" };
    const state = (update: string) => ({
      version: 3,
      deployment: {
        resources: [{ urn: "a", inputs: { stdin: secret, update }, outputs: { stdin: secret, update } }, { urn: "b" }],
      },
    });
    assert.deepEqual(withStale(state("up"), ["a", "b"]), state("stale"));
    assert.deepEqual(withStale(state("up"), ["b"]), state("up"));
  });

  it("recreates the services that fail, and settles nodes without recreating anything", () => {
    assert.deepEqual(chosen(result(nodes, false), result(service("web"), true)), []);
    assert.deepEqual(chosen(result(nodes, false), result(service("web"), false, "other-tasks")), ["web@a"]);
    assert.deepEqual(chosen(result(service("web"), false)), []);
    const found = (...results: Result[]) => swarmSteps("s", results).map(({ id }) => id);
    assert.deepEqual(found(result(nodes, true)), []);
    assert.deepEqual(found(result(nodes, false), result(service("web"), false)), ["swarm-nodes", "swarm-parts"]);
  });
});
