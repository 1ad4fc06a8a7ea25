import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import { findClashes } from "../../../stacks/settings/clashes.ts";
import { parseConfig, settingPaths } from "../../../stacks/settings/config.ts";
import { lostSettingsProblem } from "../../../stacks/settings/displaced.ts";
import { diskLossMessage, findDiskLoss } from "../../../stacks/settings/emptiedHosts.ts";
import { fitToState } from "../../../stacks/settings/fitToState.ts";
import { hostRecordOf } from "../../../stacks/settings/hostRecord.ts";
import { nameOnHosts, overlaySubnetOf } from "../../../stacks/settings/names.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { naming } from "../../support/assertions.ts";
import { HOST_KEY } from "../../support/hosts/hostKey.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { buildWithMocks } from "../built.ts";

const keyFile = join(scratchFolder(), "key");
execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);

const keyNumbered = (number: number) => `${HOST_KEY.slice(0, -1)}${number}`;
const host = (number: number, changes: object = {}) => ({
  name: `node${number}`,
  address: `10.0.8.1${number}`,
  hostKey: keyNumbered(number),
  keyFile,
  ...changes,
});
const SETTINGS = {
  labs: ["etcd", "swarm", "counter", "ports"],
  hosts: [host(1), host(2)],
  counter: { host: "node1", redisHost: "node2", port: 5000 },
  ports: { host: "node1", port: 80 },
};

const rawOf = (changes: object) =>
  Object.fromEntries(
    Object.entries({ ...SETTINGS, ...changes }).map(([key, value]) => [key, JSON.stringify(value)]),
  );
const configOf = (changes: object = {}, stack = "prod") =>
  parseConfig({ project: "dockernet", stack }, rawOf(changes));

const resource = (types: string, name: string, outputs = {}): StoredResource => ({
  urn: `urn:pulumi:prod::dockernet::${types}::${name}`,
  type: types.split("$").at(-1) ?? "",
  outputs,
});
const component = (type: string, name: string, outputs = {}) =>
  resource(`dockernet:index:${type}`, name, outputs);

function script(type: string, name: string, number: number, variables: object, stdout = "") {
  const { address, hostKey } = host(number);
  const lines = Object.entries({ ADDRESS: address, ...variables });
  return resource(`dockernet:index:${type}$command:remote:Command`, `${name}@node${number}`, {
    connection: { host: address, hostKey },
    stdin: lines.map(([key, value]) => `${key}='${value}'\n`).join(""),
    stdout,
  });
}
const member = (number: number) =>
  script("EtcdMember", `etcd-node${number}`, number, {
    NAME: `node${number}`,
    TOKEN: "the-token",
    PEER_PORT: 2380,
    CLIENT_PORT: 2379,
    FLAGS: "",
  });
const nodeId = (number: number) => String(number).repeat(25);
const swarmNode = (number: number) =>
  script(
    "SwarmCluster",
    `swarm-node${number}`,
    number,
    { POOLS: "10.20.0.0/16" },
    `node ${nodeId(number)}`,
  );
const engine = (number: number) =>
  resource("pulumi:providers:docker", `node${number}`, {
    host: `ssh://root@${host(number).address}:22`,
    sshOpts: [host(number).hostKey],
  });
const volume = (name: string, labels: object) =>
  resource("docker:index/volume:Volume", name, {
    name,
    labels: Object.entries(labels).map(([label, value]) => ({ label, value })),
  });
/** The records of an update with these settings that has succeeded. */
const recordsOf = (config: Config, further: object = {}) => [
  resource("pulumi:pulumi:Stack", "dockernet-prod", { urls: {} }),
  component("OutputRecord", "outputs", { hostRecord: hostRecordOf(config), ...further }),
];

const REDIS_VOLUME = volume("redis-hits", { "dockernet.host": "node2@10.0.8.12" });
const WITHOUT_ETCD = [...[1, 2].flatMap((each) => [swarmNode(each), engine(each)]), REDIS_VOLUME];
const RUNNING = [...recordsOf(configOf()), ...WITHOUT_ETCD, member(1), member(2)];

describe("the names of an environment on the user's hosts", () => {
  const namesOf = (config: Config) => [
    nameOnHosts(config, "demo"),
    overlaySubnetOf(config, "swarm"),
  ];
  const TUTORIAL = ["demo", "10.10.0.0/24"];

  it("differ from those of a second environment in every object and in the overlay's subnet", async () => {
    const settings = rawOf({ labs: ["etcd", "swarm", "ports"] });
    const objectsOf = async (stack: string) => {
      const { topology } = await buildWithMocks(stack, settings);
      const own = topology.nodes.filter(({ lab, kind }) => lab && kind !== "port");
      return own.flatMap(({ id, facts }) => [id, facts.subnet ?? id]);
    };
    const prod = await objectsOf("prod");
    assert.ok(prod.includes("member:dockernet-prod-node1@node1"), prod.join());
    assert.deepEqual(
      (await objectsOf("staging")).filter((each) => prod.includes(each)),
      [],
    );
  });

  it("are the tutorial's in practice, in vms and on practice nodes", () => {
    const onNodes = configOf({ labs: ["swarm"], hosts: [] });
    for (const config of [configOf({}, "practice"), configOf({}, "vms"), onNodes])
      assert.deepEqual(namesOf(config), TUTORIAL);
  });

  for (const [type, name] of [
    ["EtcdMember", "etcd-node2"],
    ["SwarmNetwork", "demo"],
    ["OverlayNetwork", "demo"],
  ] as const) {
    it(`stay the tutorial's if the state has the ${type} ${name}`, () => {
      assert.deepEqual(namesOf(fitToState(configOf(), [component(type, name)])), TUTORIAL);
    });
  }

  it("stay derived once the environment runs with derived names", () => {
    const state = [
      component("EtcdMember", "etcd-dockernet-prod-node1"),
      component("SwarmNetwork", "dockernet-prod-demo"),
    ];
    assert.deepEqual(namesOf(fitToState(configOf(), state)), namesOf(configOf()));
  });

  it("are distinct DNS labels for stacks with long or punctuated names", () => {
    const stacks = ["a.b", "a_b", "a-b", `${"x".repeat(80)}1`, `${"x".repeat(80)}2`];
    const names = stacks.map((stack) => nameOnHosts(configOf({}, stack), "node1"));
    for (const name of names) assert.match(name, /^[a-z0-9-]{1,63}$/);
    assert.equal(new Set(names).size, stacks.length);
  });
});

describe("the clashes with other environments", () => {
  const SWARM = ["state active", "manager m 10.0.8.11:2377"];
  const MANAGER = [...SWARM, "manages", "settings 4789 [10.20.0.0/16] 24"];
  /** Returns the refused settings, if node1 and node2 print these lines. */
  async function refused(
    changes: object,
    answers: readonly (readonly string[])[],
    state: StoredResource[] = [],
  ) {
    const clashes = await findClashes(configOf(changes), state, async ({ number }) =>
      answers[number]?.join("\n"),
    );
    return clashes.map((line) => line.replace(/:.*/s, ""));
  }

  it("are none beside an environment that shares the swarm", async () => {
    assert.deepEqual(await refused({}, [MANAGER, SWARM]), []);
  });

  it("name each repeated port and subnet once, for all hosts together", async () => {
    const etcd = ["2379.check.owner taken", "2380.check.owner", "2380.check.listeners taken"];
    const ports = [5000, 80].map((port) => `obstacle port/127.0.0.1:${port} taken`);
    const answers = [
      [...etcd, ...ports],
      [...etcd, "obstacle subnet/10.9.0.0/24 overlaps"],
    ];
    assert.deepEqual((await refused({ swarm: { network: "10.9.0.0/24" } }, answers)).sort(), [
      "counter.port",
      "etcd.clientPort",
      "etcd.peerPort",
      "ports.port",
      "swarm.network",
    ]);
  });

  for (const [what, changes, answers, settings] of [
    ["another pool", { swarm: { pool: "10.30.0.0/16" } }, [MANAGER, SWARM], ["swarm.pool"]],
    ["more managers", { swarm: { managers: 2 } }, [MANAGER, SWARM], ["swarm.managers"]],
    ["a worker as the first host", { hosts: [host(2), host(1)] }, [SWARM, MANAGER], ["hosts"]],
    [
      "a worker of another swarm",
      {},
      [[], ["state active", "manager m 10.0.8.99:2377"]],
      ["hosts"],
    ],
    [
      "another name for a node",
      {},
      [
        [...MANAGER, "labels w db "],
        [...SWARM, "node w"],
      ],
      ["hosts"],
    ],
    [
      "the same name for a node",
      {},
      [
        [...MANAGER, "labels w node2 "],
        [...SWARM, "node w"],
      ],
      [],
    ],
    [
      "another first manager",
      { swarm: { managers: 2 } },
      [
        [...MANAGER, "labels m node2 redis"],
        [...MANAGER, "node m"],
      ],
      ["hosts"],
    ],
    ["a swarm beside a cluster store", {}, [["store dockernet/vms"], []], ["labs"]],
    ["a second cluster store", { labs: ["overlay"] }, [["store dockernet/vms"], []], ["labs"]],
    ["a cluster store beside a swarm", { labs: ["overlay"] }, [MANAGER, SWARM], ["labs"]],
    ["its own cluster store", { labs: ["overlay"] }, [["store dockernet/prod"], []], []],
  ] as const) {
    it(`name ${settings.join() || "nothing"} for ${what}`, async () => {
      assert.deepEqual(await refused(changes, answers), settings);
    });
  }

  it("are not looked for by an unchanged update, and only for what a changed update adds", async () => {
    assert.deepEqual(await findClashes(configOf(), RUNNING, () => assert.fail("asked")), []);
    const taken = [5000, 81].map((port) => `obstacle port/127.0.0.1:${port} taken`);
    const changes = { ports: { host: "node1", port: 81 } };
    assert.deepEqual(await refused(changes, [taken, []], RUNNING), ["ports.port"]);
  });

  it("within one environment name both settings", () => {
    const changes = { counter: { host: "node1", port: 2380 } };
    assert.throws(() => configOf(changes), naming("counter.port", "etcd.peerPort"));
  });
});

describe("a host that has none of its objects", () => {
  const traces = (number: number) => `the-token\n${nodeId(number)}`;
  const rebuilt = (number: number) => host(number, { hostKey: keyNumbered(number + 5) });
  const lossOf = (hosts: object[], answers: (string | Error)[], state = RUNNING) =>
    findDiskLoss("prod", configOf({ hosts }).hosts, state, async ({ number }) => answers[number]);
  async function verdictOn(...asked: Parameters<typeof lossOf>) {
    const loss = (await lossOf(...asked)) ?? assert.fail("no loss");
    const commands = diskLossMessage("prod", loss).match(/npx .*/g);
    return [loss.hosts.map(({ name, goneData }) => [name, ...goneData]), commands];
  }

  it("loses redis's volume as node2, and etcd goes on from node1", async () => {
    const expected = [[["node2", "the volume redis-hits"]], ["npx lab recover prod --from node1"]];
    for (const second of [rebuilt(2), host(2)])
      assert.deepEqual(await verdictOn([host(1), second], [traces(1), "no engine"]), expected);
  });

  it("loses no volume as node1, unless the swarm has its own counter", async () => {
    const asked = [
      [rebuilt(1), host(2)],
      ["no engine", traces(2)],
    ] as [object[], string[]];
    assert.deepEqual(await verdictOn(...asked), [
      [["node1"]],
      ["npx lab recover prod --from node2"],
    ]);
    const state = [...RUNNING, volume("hits", { "dockernet.lab": "swarm" })];
    assert.deepEqual((await verdictOn(...asked, state))[0], [["node1", "the volume hits"]]);
  });

  it("is recognised after another environment has set the host up again", async () => {
    const answers = [traces(1), `another-token\n${nodeId(9)}\nvolume other`];
    const [hosts] = await verdictOn([host(1), rebuilt(2)], answers);
    assert.deepEqual(hosts, [["node2", "the volume redis-hits"]]);
  });

  it("does not lose a volume that the host still has", async () => {
    const [hosts] = await verdictOn([host(1), rebuilt(2)], [traces(1), "volume redis-hits"]);
    assert.deepEqual(hosts, [["node2"]]);
  });

  it("needs a restore if no member is left, and no choice of a member without etcd", async () => {
    const [, afterBoth] = await verdictOn([rebuilt(1), rebuilt(2)], ["no engine", "no engine"]);
    assert.deepEqual(afterBoth, ["npx lab recover prod", "npx lab restore prod"]);
    const [, withoutEtcd] = await verdictOn([host(1), rebuilt(2)], [traces(1), ""], WITHOUT_ETCD);
    assert.deepEqual(withoutEtcd, ["npx lab recover prod"]);
  });

  it("leaves etcd's keys to a member whose host is missing from the settings", async () => {
    const listed = configOf({ hosts: [rebuilt(1), host(2)] }).hosts.slice(0, 1);
    const loss = await findDiskLoss("prod", listed, RUNNING, async () => "no engine");
    assert.deepEqual(loss?.etcdSurvivors, ["node2"]);
  });

  for (const [what, second, answer, state] of [
    ["has only a new host key", rebuilt(2), traces(2), RUNNING],
    ["does not answer", rebuilt(2), new Error("timed out"), RUNNING],
    ["has an engine that does not answer", rebuilt(2), "engine does not answer", RUNNING],
    ["cannot read its token", rebuilt(2), "token is unreadable", RUNNING],
    ["is at another address", { ...rebuilt(2), address: "10.0.8.99" }, "no engine", RUNNING],
    ["has its key and an engine, and has only been pruned", host(2), "", WITHOUT_ETCD],
  ] as const) {
    it(`is not emptied if it ${what}`, async () => {
      assert.equal(await lossOf([host(1), second], [traces(1), answer], [...state]), undefined);
    });
  }
});

describe("hosts that are mixed up in the settings", () => {
  const fitted = (hosts: object[], changes = {}) =>
    fitToState(configOf({ hosts, ...changes }), RUNNING);
  const swapped = (...keys: ("address" | "hostKey")[]) =>
    [1, 2].map((number) =>
      host(number, Object.fromEntries(keys.map((key) => [key, host(3 - number)[key]]))),
    );

  for (const number of [1, 2]) {
    it(`are refused with both names if node${number} is renamed`, () => {
      const hosts = [1, 2].map((each) => host(each, each === number ? { name: "web" } : {}));
      const only = { labs: ["etcd", "swarm"] };
      assert.throws(() => fitted(hosts, only), naming("web", `node${number}`));
    });
  }

  for (const keys of [["address"], ["hostKey"], ["address", "hostKey"]] as const) {
    it(`are refused with the former addresses if they swap ${keys.join(" and ")}`, () => {
      assert.throws(
        () => fitted(swapped(...keys)),
        naming("node1", "node2", "10.0.8.11", "10.0.8.12"),
      );
    });
  }

  it("are accepted in another order, with a free address, or with a clone as a further host", () => {
    const clone = host(3, { hostKey: keyNumbered(2) });
    assert.equal(fitted([host(2), host(1)]).hosts[0]?.name, "node1");
    assert.equal(
      fitted([host(1), host(2, { address: "10.0.8.20" })]).hosts[1]?.identity,
      "10.0.8.12",
    );
    assert.equal(fitted([host(1), host(2), clone]).hosts.length, 3);
  });
});

describe("a shipped settings file over a running environment", () => {
  const labs = (...names: string[]) => names.map((name) => component("Lab", name));
  function problemOf(changes: object, state: StoredResource[]) {
    const shipped = { shipped: true, ...changes };
    return lostSettingsProblem(
      { ...configOf(shipped), given: settingPaths(rawOf(shipped)) },
      state,
    );
  }
  const onNodes = { labs: ["etcd", "swarm"], hosts: [] };

  for (const [lost, changes, state] of [
    ["app", {}, [...RUNNING, ...labs("etcd", "app")]],
    ["node2", onNodes, RUNNING],
    ["node2", { hosts: [host(1), host(2, { address: "10.0.8.99" })] }, RUNNING],
    ["docker-node1", {}, [component("PracticeNode", "docker-node1")]],
    ["docker-node3", onNodes, [component("PracticeNode", "docker-node3")]],
  ] as const) {
    it(`is refused if ${lost} would go with ${JSON.stringify(Object.keys(changes))}`, () => {
      naming(lost, "dockernet:shipped")({ message: problemOf(changes, [...state]) ?? "" });
      assert.equal(problemOf({ ...changes, shipped: false }, [...state]), undefined);
    });
  }

  it("is accepted if nothing goes, and may be edited once the environment has run with it", () => {
    assert.equal(problemOf({}, [...RUNNING, ...labs("etcd", "swarm")]), undefined);
    const state = [...recordsOf(configOf(), { isShipped: true }), ...labs("etcd", "app")];
    assert.equal(problemOf({}, state), undefined);
  });
});
