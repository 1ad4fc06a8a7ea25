import assert from "node:assert/strict";
import type { Found } from "../../lab/checks/from.ts";
import type { Result } from "../../lab/checks/verify.ts";
import { containerUrns, detachedContainers, detachedSteps } from "../../lab/commands/recover/detached.ts";
import { type FoundNode, losesQuorum, lossesOf, type NodeState } from "../../lab/commands/recover/losses.ts";
import { lossSteps } from "../../lab/commands/recover/managers.ts";
import { failedParts, imageScripts, swarmSteps } from "../../lab/commands/recover/swarm.ts";
import type { HostSession } from "../../lab/observe/session.ts";
import type { Outputs } from "../../lab/state/outputs.ts";
import { withStale } from "../../lab/state/rerun.ts";
import type { Resource } from "../../lab/state/stackExport.ts";
import type { Check } from "../../stacks/checks/schema.ts";

describe("lab recover of a swarm that has lost nodes", () => {
  const losses = (hasQuorum: boolean, ...states: NodeState[]) =>
    lossesOf(["a", "b", "c"], new Map(states.map((state, index) => ["abcdefg"[index] ?? "", state])), { hasQuorum });
  const found = (...of: Parameters<typeof losses>) =>
    lossSteps("s", losses(...of)).map(({ id, what }) => `${id} ${what.match(/\b[a-d]\b(?=,|$)/g)}`);

  it("lets a manager go on alone only if so many others have lost their data that there is no majority again", () => {
    const alone = (...of: Parameters<typeof losses>) => losses(...of).majority;
    assert.deepEqual(alone(false, "there", "removed", "left"), { survivor: "a", others: [], lost: ["b", "c"] });
    assert.deepEqual(alone(false, "removed", "left", "there"), { survivor: "c", others: [], lost: ["a", "b"] });
    assert.equal(alone(false, "there", "removed", "silent"), undefined);
    assert.equal(alone(false, "there", "silent", "silent"), undefined);
    assert.equal(alone(false, "silent", "removed", "removed"), undefined);
    assert.equal(alone(true, "there", "there", "removed"), undefined);
  });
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
  it("lets nodes leave that are in no list or whose data is damaged, but only while a majority keeps everything", () => {
    assert.deepEqual(losses(true, "there", "there", "excluded", "excluded").left, ["c", "d"]);
    assert.deepEqual(losses(false, "there", "silent", "excluded").left, []);
    assert.equal(losses(false, "there", "excluded", "excluded").majority, undefined);
    assert.equal(losses(true, "excluded", "there", "there").first, "a");
    assert.match(found(true, "there", "there", "excluded")[0] ?? "", /^node-excluded c$/);
  });
  it("never recreates a swarm whose data may be on one manager only", () => {
    assert.deepEqual(losses(true, "there", "there", "silent").holders, []);
    assert.deepEqual(losses(false, "excluded", "left", "silent").holders, ["a", "c"]);
    assert.deepEqual(losses(false, "left", "left", "removed").holders, []);
    assert.deepEqual(losses(false, "there", "left", "removed").holders, []);
    // Another manager has created a second swarm.
    assert.deepEqual(losses(true, "there", "apart", "apart"), {
      ...losses(true, "there", "there", "there"),
      holders: ["b", "c"],
    });
  });
  it("lets the other managers that are left of an even number join again, which know only those of before", () => {
    const states = new Map<string, NodeState>([
      ["a", "there"],
      ["b", "there"],
      ["c", "left"],
      ["d", "left"],
    ]);
    const { majority } = lossesOf([...states.keys()], states, { hasQuorum: false });
    assert.deepEqual(majority, { survivor: "a", others: ["b"], lost: ["c", "d"] });
  });
  it("lets nodes join again that left", () => {
    assert.deepEqual(found(true, "there", "there", "there"), []);
    assert.deepEqual(found(true, "there", "there", "removed", "left"), ["node-left d"]);
  });
  it("lets the first manager join through another one, and creates a new swarm only if there is no other", () => {
    const joins = "first-manager-left a";
    assert.deepEqual(found(true, "left", "there", "there"), [joins]);
    assert.deepEqual(found(false, "left", "silent", "there"), [joins]);
    assert.deepEqual(found(false, "left", "left", "left"), ["node-left a,b,c"]);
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
    const detached = await detachedContainers(
      { checks: [nodes], topology, hosts: {} } as unknown as Outputs,
      () => seen as unknown as HostSession,
    );
    assert.deepEqual(detached, [{ name: "t2", on: "a", networks: ["demo"] }]);
    assert.match(detachedSteps("s", detached)[0]?.what ?? "", /: t2 on a \(demo\)$/);
    const of = (urn: string, name: string, on: string) =>
      ({
        urn,
        type: "docker:index/container:Container",
        outputs: { name },
        provider: `urn::${on}::id`,
      }) as unknown as Resource;
    const all = [of("1", "t1", "a"), of("2", "t2", "a"), of("3", "t2", "b")];
    assert.deepEqual(containerUrns(detached, all), ["2"]);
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
