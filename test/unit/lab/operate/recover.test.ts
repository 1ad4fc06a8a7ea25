import assert from "node:assert/strict";
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { StoredResource } from "../../../../components/internal/state/resource.ts";
import { parseInterfaces } from "../../../../lab/hosts/interfaces.ts";
import { orphans, type Process } from "../../../../lab/hosts/processes.ts";
import { ownedBy } from "../../../../lab/operate/repair/owned.ts";
import { isRecreatedWithLab } from "../../../../lab/operate/repair/rebuild.ts";
import { chooseCopy } from "../../../../lab/operate/state/chooseCopy.ts";
import { goodCopies, inspectStateFile, restore } from "../../../../lab/operate/state/copies.ts";
import { settingsOf } from "../../../../lab/operate/state/environments.ts";
import { lostState } from "../../../../lab/operate/state/lost.ts";
import { age } from "../../../../lab/recovery/locks.ts";
import {
  foreignInterfaces,
  nameConflictFindings,
} from "../../../../lab/verify/findings/foreign.ts";
import { backUpStateFiles } from "../../../../toolchain/copies.ts";
import { backendFolder, countResources, stacksFolder } from "../../../../toolchain/fileBackend.ts";
import { naming } from "../../../support/assertions.ts";
import { HOST_KEY as hostKey } from "../../../support/hosts/hostKey.ts";
import { scratchFolder, uniqueName } from "../../../support/workshop.ts";
import { fakeProgramsOnPath } from "../../fakes.ts";

const checkpoint = (...ids: string[]) =>
  JSON.stringify({ version: 3, checkpoint: { latest: { resources: ids.map((id) => ({ id })) } } });

describe("the processes and locks that a killed Pulumi run leaves behind", () => {
  const owner = { checkout: "/checkout", backendUrl: "file:///backend" };
  const some = (
    pid: number,
    parent: number,
    program: string,
    more: Partial<Process> = {},
  ): Process => ({
    pid,
    parent,
    program,
    session: 50,
    started: 0,
    command: [program],
    cwd: "/checkout",
    environment: { PULUMI_BACKEND_URL: "file:///backend" },
    ...more,
  });
  const init = some(1, 0, "init", { session: 0 });
  const found = (...all: Process[]) => orphans([init, ...all], owner).map(({ pid }) => pid);

  it("finds Pulumi plugins that init has adopted, and their descendants", () => {
    const host = some(10, 1, "pulumi-language-nodejs");
    const children = [some(11, 10, "node", { cwd: "/" }), some(12, 11, "sh", { environment: {} })];
    assert.deepEqual(
      found(host, ...children, some(20, 1, "pulumi-resource-docker")),
      [10, 11, 12, 20],
    );
  });
  it("finds Pulumi plugins that a systemd session manager has adopted", () => {
    const manager = some(2, 1, "systemd", { session: 2 });
    assert.deepEqual(found(manager, some(20, 2, "pulumi-resource-docker")), [20]);
  });
  it("ignores other programs, and plugins of a live run or another checkout or user", () => {
    assert.deepEqual(found(some(5, 1, "pulumi"), some(20, 5, "pulumi-resource-docker")), []);
    assert.deepEqual(found(some(20, 1, "node")), []);
    for (const other of [
      { cwd: "/checkout2" },
      { environment: {} },
      { cwd: "", environment: {} },
    ]) {
      assert.deepEqual(found(some(20, 1, "pulumi-resource-docker", other)), []);
    }
  });

  it("formats a lock's age in seconds, minutes or hours", () => {
    const words = [5, 119, 600, 86_400].map((seconds) => age(new Date(0), seconds * 1000));
    assert.deepEqual(words, ["5 s", "119 s", "10 min", "24 h"]);
  });
});

describe("backup copies of the Pulumi state", () => {
  const { program } = fakeProgramsOnPath();
  let root: string;
  let backend: string;
  let state: string;
  const url = () => `file://${backend}`;
  const copies = () => join(root, ".dockernet", "copies", "mine");
  const write = (content: string, seconds: number) => {
    writeFileSync(state, content);
    utimesSync(state, seconds, seconds);
    backUpStateFiles(url());
  };
  /** Returns the copy for the damaged state of an environment that has one object. */
  const fittingCopy = (id: string) => {
    const loss = inspectStateFile(backend, "mine");
    assert.ok(loss.kind === "damaged");
    const choice = chooseCopy(loss, goodCopies(backend, "mine"), { ids: [id], unseen: [] });
    assert.ok(choice.kind === "fits");
    return choice.copy;
  };

  beforeEach(() => {
    root = scratchFolder();
    backend = join(root, ".dockernet", "state");
    mkdirSync(stacksFolder(backend), { recursive: true });
    state = join(stacksFolder(backend), "mine.json");
  });

  it("keeps the newest 20 distinct valid states, readable only by the owner", () => {
    for (let index = 1; index <= 25; index += 1) write(checkpoint("a", String(index)), index);
    write(checkpoint("a", "25"), 26);
    write("{", 27);
    const kept = readdirSync(copies());
    assert.equal(kept.length, 20);
    assert.equal(kept.at(-1), "1970-01-01T00:00:25.000Z.json");
    assert.equal(statSync(copies()).mode & 0o777, 0o700);
    assert.equal(statSync(join(copies(), kept[0] ?? "")).mode & 0o777, 0o600);
  });
  it("restores the newest copy that has resources, and keeps the damaged state file", () => {
    write(checkpoint("old"), 1);
    write(checkpoint("new", "newer"), 2);
    write(checkpoint(), 3);
    write("", 4);
    const copy = fittingCopy("new");
    assert.equal(copy.resources, 2);
    assert.equal(copy.time.getTime(), 2000);
    restore(backend, "mine", copy);
    assert.equal(readFileSync(state, "utf8"), checkpoint("new", "newer"));
    assert.equal(
      readdirSync(stacksFolder(backend)).filter((name) => name.startsWith("mine.json.damaged-"))
        .length,
      1,
    );
  });
  const MISSING = { kind: "missing" } as const;
  const DAMAGED = { kind: "damaged", reason: "it is empty" } as const;
  // Each row has the ids in each copy, oldest first, and the number of ids in the chosen copy.
  for (const [loss, history, ids, unseen, kind, resources] of [
    [MISSING, [["a"]], ["a"], [], "fits", 1],
    [MISSING, [["a"]], ["a"], ["node1"], "fits", 1],
    [MISSING, [["a"]], [], [], "nothing to restore"],
    [MISSING, [], [], ["node1"], "nothing to restore"],
    [MISSING, [["a"]], [], ["node1"], "depends on unseen hosts"],
    [MISSING, [], ["a"], [], "no copy"],
    [MISSING, [[]], ["a"], [], "no copy"],
    [MISSING, [["a"], []], ["b"], [], "of other objects", 1],
    [DAMAGED, [], [], [], "no copy"],
    [DAMAGED, [["a"]], [], [], "fits", 1],
    [DAMAGED, [["a"]], ["b"], [], "of other objects", 1],
    [DAMAGED, [["a"], []], ["b"], [], "fits", 0],
    [DAMAGED, [["a"], []], ["a", "b"], [], "fits", 1],
    [DAMAGED, [["a"], []], ["b"], ["node1"], "depends on unseen hosts"],
  ] as const) {
    const input = JSON.stringify({ copies: history, objects: ids, unseen });
    it(`decides "${kind}" for a ${loss.kind} state with ${input}`, () => {
      for (const [index, recorded] of history.entries()) write(checkpoint(...recorded), index + 1);
      const choice = chooseCopy(loss, goodCopies(backend, "mine"), { ids, unseen });
      const chosen = "copy" in choice ? choice.copy.resources : undefined;
      assert.deepEqual([choice.kind, chosen], [kind, resources]);
    });
  }
  it("chooses no copy while a host is unreachable or the hosts setting is invalid", async () => {
    const name = uniqueName("silent");
    state = join(stacksFolder(backend), `${name}.json`);
    write(checkpoint("on the host"), 1);
    write(checkpoint(), 2);
    write("", 3);
    program("docker", "");
    program("ssh", "exit 255");
    const hosts = [{ name: "node1", address: "10.0.8.1", hostKey }];
    writeFileSync(settingsOf(name), JSON.stringify({ config: { "dockernet:hosts": hosts } }));
    await assert.rejects(
      lostState(backend, name).finally(() => rmSync(settingsOf(name))),
      naming("node1", "gone"),
    );
    writeFileSync(settingsOf(name), JSON.stringify({ config: { "dockernet:hosts": "wrong" } }));
    await assert.rejects(
      lostState(backend, name).finally(() => rmSync(settingsOf(name))),
      naming("hosts", "gone"),
    );
  });
  it("keeps the current state's content if only its .attrs file is empty", () => {
    write(checkpoint("older"), 1);
    write(checkpoint("now"), 2);
    writeFileSync(`${state}.attrs`, "");
    restore(backend, "mine", fittingCopy("now"));
    assert.equal(readFileSync(state, "utf8"), checkpoint("now"));
    assert.deepEqual(inspectStateFile(backend, "mine"), { kind: "good" });
  });
  it("does not throw for an S3 backend, or if the copies folder cannot be created", () => {
    backUpStateFiles("s3://bucket");
    writeFileSync(state, checkpoint("a"));
    writeFileSync(join(root, ".dockernet", "copies"), "in the way");
    assert.doesNotThrow(() => backUpStateFiles(url()));
  });
  for (const [text, ...named] of [
    ["", "empty"],
    ['{"version": 3, "check', "truncated", "21"],
    ["no", "JSON"],
    ["[]", "version", "checkpoint"],
    ['{"version":3,"checkpoint":{"latest":{"resources":1}}}', "list"],
  ] as const) {
    it(`rejects ${text || "an empty file"} as a state, and gives the reason`, () =>
      assert.throws(() => countResources(text), naming(...named)));
  }
  it("accepts the state of a never deployed stack as valid, with 0 resources", () => {
    assert.equal(countResources('{"version":3,"checkpoint":{"stack":"mine"}}'), 0);
  });
  it("finds the state folder in a file:// backend URL, and none in an https:// URL", () => {
    assert.equal(backendFolder("file:///var/states?no_tmp_dir=true"), "/var/states");
    assert.equal(backendFolder("https://api.pulumi.com"), undefined);
  });
});

describe("foreign objects that use a name which the environment needs", () => {
  it("suggests removing a container only if it lacks the environment's labels", () => {
    const nodes = [
      { id: "container:web", kind: "container" as const, name: "web", lab: "ports", facts: {} },
    ];
    const fixes = (labels: Record<string, string>) =>
      nameConflictFindings(
        "mine",
        { topology: { nodes, links: [] } },
        new Map([["web", { name: "web", labels }]]),
        new Map(),
      ).map(({ fix }) => fix);
    assert.deepEqual(fixes({}), ["docker rm --force web"]);
    assert.deepEqual(fixes({ "dockernet.project": "dockernet", "dockernet.stack": "mine" }), []);
  });
  it("never suggests removing a network of the swarm, or an external network", () => {
    const drivers = {
      docker_gwbridge: "bridge",
      ingress: "overlay",
      shared: "external",
      own: "bridge",
    };
    const nodes = Object.entries(drivers).map(([name, driver]) => ({
      id: `network:${name}`,
      kind: "network" as const,
      name,
      facts: { driver },
    }));
    const networks = new Map(nodes.map(({ name }) => [name, { name, labels: {} }]));
    const found = nameConflictFindings(
      "mine",
      { topology: { nodes, links: [] } },
      new Map(),
      networks,
    );
    assert.deepEqual(
      found.map(({ fix }) => fix),
      ["docker network rm own"],
    );
  });
  it("suggests deleting each interface, but only one end of a veth pair on the host", () => {
    const interfaces = [
      { ifindex: 3, ifname: "veth-test1", link: "veth-test2" },
      { ifindex: 4, ifname: "veth-test2", link: "veth-test1" },
      { ifindex: 5, ifname: "veth-test3", link_index: 4 },
    ].map((each) => ({ ...each, flags: [], addr_info: [] }));
    const names = interfaces.map(({ ifname }) => ifname);
    const fixes = foreignInterfaces(
      "this host",
      names,
      parseInterfaces(JSON.stringify(interfaces)),
    ).map(({ fix }) => fix);
    assert.deepEqual(fixes, ["ip link delete veth-test1", "ip link delete veth-test3"]);
  });
});

describe("the resources that are replaced when a lab is recreated", () => {
  const kinds = {
    "Container$docker:index/container:Container": true,
    Container: false,
    "HitCounter$docker:index/volume:Volume": false,
    "PracticeNodes$dockernet:index:SshKey$command:local:Command": false,
    "Lab$dockernet:index:SwarmCluster$command:remote:Command": false,
    "Lab$dockernet:index:EtcdCluster$dockernet:index:EtcdMember$command:remote:Command": false,
    "ImageCopy$command:remote:Command": false,
    "ImageCopy$command:local:Command": true,
    "ServiceImage$docker:index/remoteImage:RemoteImage": false,
  };
  for (const [types, isMade] of Object.entries(kinds)) {
    it(`${isMade ? "include" : "exclude"} ${types}`, () => {
      const all = `dockernet:index:${types}`;
      const type = all.split("$").at(-1) ?? "";
      const custom = !type.startsWith("dockernet:");
      assert.equal(
        isRecreatedWithLab({ urn: `urn:pulumi:s::dockernet::${all}::a`, type, custom }),
        isMade,
      );
    });
  }

  const STACK = "urn:pulumi:s::dockernet::pulumi:pulumi:Stack::dockernet-s";
  const urn = (name: string) => `urn:pulumi:s::dockernet::type::${name}`;
  const some = (
    name: string,
    parent: string | undefined,
    ...dependencies: string[]
  ): StoredResource => ({
    urn: urn(name),
    type: "docker:index/container:Container",
    parent: parent ? urn(parent) : STACK,
    dependencies: dependencies.map(urn),
  });
  const state: StoredResource[] = [
    { urn: STACK, type: "pulumi:pulumi:Stack" },
    some("reservation", undefined),
    some("nodes", undefined),
    some("node", "nodes", "reservation"),
    some("volume", "nodes"),
    ...["ports", "overlay", "namespaces"].map((lab) => ({
      ...some(lab, undefined),
      type: "dockernet:index:Lab",
    })),
    some("web", "ports", "reservation"),
    some("etcd", "overlay"),
    some("member", "etcd", "node"),
    { ...some("test12", "overlay"), provider: `${urn("member")}::5b2c` },
  ];
  const owned = (labs: string[], resources = state) =>
    ownedBy(labs, resources).map((each) => each.urn.split("::").at(-1));

  it("include the lab's descendants, and shared resources that no other lab needs", () => {
    assert.deepEqual(owned(["ports"]), ["ports", "web"]);
    assert.deepEqual(owned(["overlay"]), [
      "nodes",
      "node",
      "volume",
      "overlay",
      "etcd",
      "member",
      "test12",
    ]);
    assert.deepEqual(owned(["none"]), []);
  });
  it("exclude resources that another lab needs, unless that lab is recreated too", () => {
    const shared = [...state, some("test1", "namespaces", "node")];
    assert.deepEqual(owned(["overlay"], shared), ["overlay", "etcd", "member", "test12"]);
    assert.ok(owned(["overlay", "namespaces"], shared).includes("volume"));
    const everything = shared.filter(({ type }) => !type.startsWith("pulumi:")).length;
    assert.equal(owned(["overlay", "namespaces", "ports"], shared).length, everything);
  });
});
