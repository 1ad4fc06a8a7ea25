import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { type Answer, chooseManager } from "../../../../components/compose/connect/manager.ts";
import { placementProblems } from "../../../../components/compose/connect/names.ts";
import { severityInPreview } from "../../../../components/compose/connect/preview.ts";
import { targetsOn } from "../../../../components/compose/connect/targets.ts";
import { historyOf } from "../../../../components/compose/plan/history.ts";
import { readProject } from "../../../../components/compose/read/readProject.ts";
import { type MarkKind, markOf } from "../../../../components/compose/read/variables/marks.ts";
import { ComposeProject, type SshHost } from "../../../../components/index.ts";
import { naming } from "../../../support/assertions.ts";
import { composeCommand, writeProject } from "../../../support/compose/projects.ts";
import { planOf } from "../../../support/compose/simulated.ts";
import {
  inputsOf,
  recordResources,
  resolved,
  settled,
  textOf,
} from "../../../support/stacks/registered.ts";

const image = "example/web";
const hostAt = (address: string): SshHost => ({
  kind: "ssh",
  connection: { host: pulumi.output(address), hostKey: "ssh-ed25519 AAAA" },
});

describe("ComposeProject with hosts and variables", function () {
  this.timeout(30_000);

  it("targets all resources of one host, and none of the hosts with similar names", async () => {
    const seen = await recordResources();
    const on = (network: string) => ({ image, networks: [network] });
    const services = { web: { ...on("a"), volumes: ["data:/data"] }, db: on("b"), cache: on("c") };
    const volumes = { data: { labels: { kept: "yes" } } };
    const networks = { a: {}, b: {}, c: {} };
    const placement = { web: "prod", db: "prod-db", cache: "eu-prod" };
    const args = {
      files: [writeProject({ name: "shop", services, networks, volumes })],
      composeCommand: composeCommand(),
    };
    const hosts = Object.fromEntries(
      Object.values(placement).map((name, index) => [name, hostAt(`10.0.0.${index + 1}`)]),
    );
    await resolved(
      new ComposeProject("shop", { ...args, hosts, host: "prod", placement }).services,
    );
    await settled(seen);

    const plan = planOf(await readProject(args, composeCommand(), "/"), { placement });
    const patterns = targetsOn("shop", ["prod"], { plan, history: historyOf([], []) });
    const isTargeted = (name: string) =>
      patterns.some((each) => new RegExp(`^${each.replace(/\*+/g, ".*")}$`).test(`::${name}`));
    const names = seen.map(({ name }) => name);
    const expected = names.filter(
      (name) => /record|prod/.test(name) && !/prod-db|eu-prod/.test(name),
    );
    assert.ok(expected.length > 8, String(expected));
    assert.deepEqual(names.filter(isTargeted), expected);
  });

  it("spreads services over an encrypted overlay, and keeps a secret out of every plain input", async () => {
    const seen = await recordResources();
    const web = {
      image: "example/web:$TAG",
      ports: ["8080:80", "5432:5432"],
      environment: { URL: "db://$PASSWORD@db", EMPTY: `\${EMPTY:-default}` },
      command: "serve --password $PASSWORD",
      healthcheck: { test: "check $PASSWORD" },
      secrets: ["password"],
      configs: ["settings"],
    };
    const file = writeProject({
      services: { web, db: { image, entrypoint: [], command: ["$PASSWORD"] } },
      networks: { default: { driver_opts: { encrypted: "" } } },
      secrets: { password: { environment: "PASSWORD" } },
      configs: { settings: { content: "password=$PASSWORD" } },
    });
    const { services } = new ComposeProject("shop", {
      files: [file],
      composeCommand: composeCommand(),
      variables: {
        TAG: pulumi.output("v2"),
        PASSWORD: pulumi.secret("hidden $& x"),
        EMPTY: pulumi.secret(""),
      },
      hosts: { node1: hostAt("10.0.0.1"), node2: hostAt("10.0.0.2") },
      host: "node1",
      placement: { db: "node2" },
      publishAddress: "0.0.0.0",
    });
    const outputs = await resolved(services);
    await settled(seen);
    assert.deepEqual([outputs.web?.urls, outputs.db?.host], [["http://10.0.0.1:8080/"], "node2"]);
    assert.match(
      textOf(inputsOf(seen, "command:remote:Command", "shop-default@node1").stdin),
      /ENCRYPTED='true'/,
    );
    const inputs = inputsOf(seen, "docker:index/container:Container", "shop-web-1-node1");
    for (const key of ["envs", "command", "healthcheck", "uploads"])
      assert.ok(JSON.stringify(inputs[key]).includes("hidden $& x"), key);
    assert.match(JSON.stringify(inputs.envs), /EMPTY=default/);
    assert.doesNotMatch(JSON.stringify(seen), /-mark/);
    const plain = JSON.stringify(seen, (_, value) =>
      pulumi.runtime.isRpcSecret(value) ? "" : value,
    );
    assert.doesNotMatch(plain, /hidden \$&/);
    assert.match(plain, /example\/web:v2/);
  });

  const MISPLACED: [kind: MarkKind, key: string, value: unknown][] = [
    ["secret", "labels", { a: "$VALUE" }],
    ["secret", "image", "$VALUE"],
    ["secret", "build", { context: ".", args: ["VALUE"] }],
    ["secret", "environment", ["$VALUE=1"]],
    ["secret", "ports", ["$VALUE:80"]],
    ["unknown", "scale", "$VALUE"],
    ["unknown", "profiles", ["$VALUE"]],
  ];
  for (const [kind, key, value] of MISPLACED) {
    it(`refuses in ${key} a variable that is ${kind}`, () => {
      const files = [writeProject({ services: { db: { image }, web: { image, [key]: value } } })];
      const variables = { VALUE: markOf(kind, "VALUE") };
      assert.throws(
        () => readProject({ files }, composeCommand(), "/", variables),
        naming("variable VALUE"),
      );
    });
  }

  it("refuses names that are no host or no service", () => {
    const model = { name: "shop", services: { web: {}, db: {} } };
    const keysOf = (args: object) =>
      placementProblems(model, args).map((problem) => problem.split(":")[0]);
    const hosts = { a: hostAt("10.0.0.1"), b: hostAt("10.0.0.2") };
    assert.deepEqual(keysOf({ hosts: { a: hosts.a } }), []);
    assert.deepEqual(keysOf({ host: "a" }), ["hosts"]);
    assert.deepEqual(keysOf({ hosts: { a: { kind: "local" } } }), ["hosts.a"]);
    assert.deepEqual(keysOf({ hosts }), ["host"]);
    assert.deepEqual(keysOf({ hosts, host: "a", placement: { wb: "a", db: "c" } }), [
      "placement.wb",
      "placement.db",
    ]);
  });

  describe("chooses the manager", () => {
    const worker = { LocalNodeState: "active", RemoteManagers: [{ NodeID: "m" }] };
    const manager = { ...worker, ControlAvailable: true, Cluster: { ID: "c" } };
    const stranger = { ...worker, RemoteManagers: [{ NodeID: "other" }] };
    const CASES: Record<
      string,
      [a: Answer, b: Answer, recorded: string, chosen: string, ...blamed: string[]]
    > = {
      "behind a worker": [worker, manager, "", "b"],
      "of the last update": [manager, manager, "b", "b"],
      "of the last update, even if that host is silent": [
        manager,
        new Error("timeout"),
        "b",
        "b",
        "hosts.b",
      ],
      "anew after a demotion": [manager, worker, "b", "a"],
      "and refuses a host outside the swarm": [
        { LocalNodeState: "inactive" },
        manager,
        "",
        "b",
        "hosts.a",
      ],
      "and refuses a host of another swarm": [manager, stranger, "", "a", "hosts.b"],
      "and refuses workers alone": [worker, worker, "", "a", "hosts"],
    };
    for (const [title, [a, b, recorded, ...expected]] of Object.entries(CASES)) {
      it(title, () => {
        const answers = new Map(Object.entries({ a, b }));
        const { swarm, problems } = chooseManager(answers, ["a", "b"], { manager: recorded });
        assert.deepEqual(
          [swarm.manager, ...problems.map(({ message }) => message.split(":")[0])],
          expected,
        );
      });
    }

    it("and advises to unlock a manager without services only if the quorum is missing", () => {
      const toUnlock = (a: Answer) =>
        chooseManager(
          new Map(Object.entries({ a, b: { LocalNodeState: "locked" } })),
          ["a"],
          undefined,
        )
          .problems.filter(({ message }) => message.endsWith("docker swarm unlock"))
          .map(({ host }) => host);
      assert.deepEqual(toUnlock(worker), ["b"]);
      assert.deepEqual(toUnlock({ ...manager, Cluster: undefined }), ["b"]);
      assert.deepEqual(toUnlock(manager), []);
    });
  });
});

describe("a problem of the swarm, in the preview of a project with dependencies", () => {
  const CASES = [
    ["no swarm", {}, "refused"],
    ["other swarm", {}, "refused"],
    ["no manager", {}, "refused"],
    ["no swarm", { maySwarmChange: true }, "warned"],
    ["unwell", {}, "warned"],
    ["no swarm", { isNode: true }, "warned"],
    ["other swarm", { isNode: true, maySwarmChange: true }, "warned"],
    ["no answer", { isNode: true, maySwarmChange: true }, "warned"],
    ["no answer", { isNode: true, maySwarmChange: true, isNew: true }, "expected"],
    ["no swarm", { isNode: true, maySwarmChange: true }, "expected"],
  ] as const;
  const settled = { maySwarmChange: false, isNode: false, isNew: false };
  for (const [kind, prospect, severity] of CASES) {
    it(`is ${severity} for ${kind} with ${JSON.stringify(prospect)}`, () =>
      assert.equal(severityInPreview(kind, { ...settled, ...prospect }), severity));
  }
});
