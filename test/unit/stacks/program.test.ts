import assert from "node:assert/strict";
import { output, runtime } from "@pulumi/pulumi";
import { BUILDS } from "../../../index.ts";
import { imagesOf } from "../../../lab/operate/doctor/needs.ts";
import { Check } from "../../../stacks/checks/kinds.ts";
import { buildLabs } from "../../../stacks/environment/buildLabs.ts";
import { LAB_NAMES } from "../../../stacks/labs/index.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { readConfig } from "../../../stacks/settings/readConfig.ts";
import { reservationsOn } from "../../../stacks/settings/reservations.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import {
  type Registered,
  recordResources,
  resolved,
  settled,
  textOf,
} from "../../support/stacks/registered.ts";
import type { Request } from "../../support/stacks/requests.ts";
import { ALL_LABS, buildWithMocks } from "../built.ts";
import { COMPATIBLE_LABS } from "../together.ts";

const BASICS = { project: "dockernet", stack: "basics" };
const SWARM = { project: "dockernet", stack: "swarm" };
const TUTORIAL_PORTS = { ports: '{"port":80}', counter: '{"port":5000}' };

const namesOf = (seen: readonly Registered[]) =>
  seen
    .filter(({ type, inputs }) => type.startsWith("docker:") && inputs.labels)
    .map(({ inputs }) => inputs.name);

describe("the Pulumi program", () => {
  for (const origin of ["official", "debian"]) {
    it(`labels Docker objects with their owner, and stringifies no Output (${origin})`, async () => {
      const { seen } = await buildWithMocks("practice", TUTORIAL_PORTS, origin);
      const kinds = /^docker:.*:(Container|Network|Volume)$/;
      for (const { type, inputs } of seen.filter((each) => kinds.test(each.type))) {
        const labels = Object.fromEntries(
          (inputs.labels ?? []).map((l: { label: string; value: string }) => [l.label, l.value]),
        );
        assert.equal(labels["dockernet.project"], "dockernet", type);
        assert.equal(labels["dockernet.stack"], "practice", type);
      }
      assert.equal(seen.filter((each) => kinds.test(each.type)).length, 19);
      assert.doesNotMatch(JSON.stringify(seen), /Calling \[toString\]/);
    });
  }

  it("gives no resource an alias that is the URN of another resource", async () => {
    for (const lab of ["overlay", "swarm"]) {
      const raw = { labs: JSON.stringify([lab, "ports"]), ports: '{"host": "docker-node1"}' };
      const { requests } = await buildWithMocks("mine", raw);
      const isOutsideLabs = (parent = "") => /::pulumi:pulumi:Stack::|^$/.test(parent);
      const outside = requests.filter((each) => isOutsideLabs(each.getParent()));
      const claiming = requests
        .filter((each) => !outside.includes(each))
        .filter((each) =>
          each.getAliasesList().some((alias) => isOutsideLabs(alias.getSpec()?.getParenturn())),
        );
      const keyOf = (request: Request) => `${request.getType()} ${request.getName()}`;
      assert.ok(claiming.length > 0);
      assert.deepEqual(
        claiming.map(keyOf).filter((key) => outside.map(keyOf).includes(key)),
        [],
      );
    }
  });

  it("pins official images by tag and digest, and builds the box and web images", async () => {
    const { seen } = await buildWithMocks("practice", {}, "official");
    const images = seen.filter(({ type }) => type.endsWith(":RemoteImage"));
    const pulled = images.filter(({ inputs }) => !inputs.build);
    assert.deepEqual(
      images.filter(({ inputs }) => inputs.build).map(({ name }) => name),
      ["box", "web"],
    );
    assert.ok(
      pulled.every(({ inputs }) => /^[a-z]+:[\w.-]+@sha256:[0-9a-f]{64}$/.test(inputs.name)),
    );
  });

  // Skip the app lab, because its images come from the user's Compose files.
  for (const lab of LAB_NAMES.filter((name) => name !== "app")) {
    it(`creates exactly the images that lab doctor expects for the ${lab} lab`, async () => {
      const raw = { labs: JSON.stringify([lab]) };
      const { seen } = await buildWithMocks("basics", raw);
      assert.deepEqual(
        seen
          .filter(({ type }) => type.endsWith(":RemoteImage"))
          .map(({ name }) => name)
          .sort(),
        imagesOf(parseConfig(BASICS, raw, "debian"), lab).toSorted(),
      );
    });
  }

  it("uses the tutorial's names in the practice stack, and prefixed names in others", async () => {
    const practice = namesOf((await buildWithMocks("practice", TUTORIAL_PORTS)).seen);
    const basics = namesOf((await buildWithMocks("basics")).seen);
    assert.deepEqual([...practice].sort(), [
      "bridge-net",
      "counter-net",
      "flask-redis",
      "links-net",
      "outside",
      "peer5",
      "peer6",
      "peer7",
      "peer8",
      "ports-net",
      "redis",
      "redis-hits",
      "test10",
      "test11",
      "test5",
      "test6",
      "test7",
      "web",
      "web-unpublished",
    ]);
    assert.deepEqual(
      basics,
      practice.map((name) => `dockernet-basics-${name}`),
    );
  });

  for (const settings of [
    ALL_LABS,
    { labs: '["swarm"]' },
    { labs: '["overlay"]', overlay: '{"practiceNodes":"vm"}' },
  ]) {
    it(`reserves the name of every local object it creates for ${JSON.stringify(settings)}`, async () => {
      const { seen, requests, config } = await buildWithMocks("basics", settings);
      const local = requests.filter(
        (each) => each.getType().startsWith("docker:") && each.getProvider() === "",
      );
      const here = new Set(local.map((each) => each.getName()));
      const created = seen.flatMap(({ type, name, inputs }) => {
        const [, kind] = /^docker:index\/(container|network|volume):/.exec(type) ?? [];
        const [, linked] =
          /^NAME='(.*)'$/m.exec(name === "test8" ? textOf(inputs.stdin) : "") ?? [];
        if (linked !== undefined) return [`container/${linked}`];
        const [, tap] = /^TAP='(.*)'$/m.exec(textOf(inputs.stdin)) ?? [];
        const [, namespace] = /^NAME='(.*test[12])'$/m.exec(textOf(inputs.stdin)) ?? [];
        const cable =
          (inputs.command as string[] | undefined)?.[0] === "outside.sh"
            ? (inputs.command as string[])[1]
            : tap;
        return [
          ...(kind !== undefined && here.has(name) ? [`${kind}/${inputs.name}`] : []),
          ...(cable === undefined ? [] : [`interface/${cable}`]),
          ...(namespace === undefined || type !== "command:local:Command"
            ? []
            : [`namespace/${namespace}`]),
        ];
      });
      assert.deepEqual([...reservationsOn(config, undefined).names].sort(), created.sort());
    });
  }

  it("keeps the swarm web service's variables secret if the settings are secret", async () => {
    const seen = await recordResources(SWARM);
    const raw = { labs: '["swarm"]', swarm: '{"environment":{"TOKEN":"hush"}}' };
    buildLabs(BUILDS, { ...parseConfig(SWARM, raw, "debian"), secret: true });
    await settled(seen);
    const withToken = seen.filter((each) => JSON.stringify(each).includes("hush"));
    assert.deepEqual(
      withToken.map(({ name, inputs }) => [name, typeof inputs.stdin]),
      [["web@docker-node1", "object"]],
    );
  });

  it("builds only the labs that the settings list", async () => {
    const { seen, ...outputs } = await buildWithMocks("basics", { labs: '["ports"]' });
    assert.deepEqual(Object.keys(outputs.urls), ["web"]);
    assert.ok(seen.every(({ name }) => !name.includes("redis")));
  });

  it("builds the namespaces lab: two namespaces, a veth pair and the checks of row 3", async () => {
    const labs = { labs: '["namespaces"]' };
    const { seen, ...outputs } = await buildWithMocks("basics", labs);
    assert.deepEqual(
      seen.filter(({ type }) => type.startsWith("command:")).map(({ type, name }) => [type, name]),
      ["addresses", "test1", "test2", "veth-test"].map((name) => ["command:local:Command", name]),
    );
    assert.match(JSON.stringify(seen), /A_NAMESPACE='dockernet-basics-test1'/);
    assert.match(
      JSON.stringify((await buildWithMocks("practice", labs)).seen),
      /A_NAMESPACE='test1'/,
    );
    for (const check of outputs.checks)
      assert.deepEqual(Check.parse(JSON.parse(JSON.stringify(check))), check);
    assert.deepEqual(
      outputs.checks.map(({ row }) => row),
      ["3.2", "3.2", "3.3", "3.3", "3.4", "3.4", "3.5", "3.5"],
    );
  });

  it("builds the macvlan lab on its own parent interface, in the subnet's upper half", async () => {
    const { seen, ...outputs } = await buildWithMocks("basics", {
      labs: '["macvlan"]',
      macvlan: '{"subnet":"10.1.2.0/24"}',
    });
    const inputsOf = (type: string, name: string) =>
      seen.find((each) => each.type === `docker:index/${type}` && each.name === name)?.inputs;
    const network = inputsOf("network:Network", "macvlan");
    assert.match(network?.options.parent, /^veth-lan-[0-9a-f]{6}$/);
    assert.deepEqual(inputsOf("container:Container", "lan")?.command.slice(0, 4), [
      "outside.sh",
      network?.options.parent,
      "10.1.2.1/24",
      "10.1.2.2/24",
    ]);
    assert.deepEqual(network?.ipamConfigs, [
      { subnet: "10.1.2.0/24", gateway: "10.1.2.2", ipRange: "10.1.2.128/25" },
    ]);
    const advanced = ["mac1", "mac2"].map(
      (base) => inputsOf("container:Container", base)?.networksAdvanced[0],
    );
    assert.deepEqual(
      advanced.map(({ name, aliases, ipv4Address }) => [name, aliases, ipv4Address]),
      [
        ["dockernet-basics-macvlan-net", ["mac1"], "10.1.2.129"],
        ["dockernet-basics-macvlan-net", ["mac2"], "10.1.2.130"],
      ],
    );
    assert.match(
      String(
        seen.find(({ type, name }) => type === "command:local:Command" && name === "addresses")
          ?.inputs.stdin,
      ),
      /^INTERFACES='veth-out-[0-9a-f]{6} veth-lan-[0-9a-f]{6}'$/m,
    );
    assert.equal(outputs.checks.length, 20);
  });

  it("records the engine's identity first, unless no lab needs an engine", async () => {
    const stdin = (seen: readonly Registered[]) =>
      seen.find(({ name, inputs }) => name === "engine" && inputs.stdin);
    const elsewhere = await recordResources(BASICS);
    buildLabs(BUILDS, parseConfig(BASICS, {}, "debian", "tcp://10.1.2.3:2375"));
    await settled(elsewhere);
    assert.match(
      String(stdin(elsewhere)?.inputs.stdin),
      /^ADDRESS='tcp:\/\/10\.1\.2\.3:2375'\nOWNER='dockernet\/basics'$/m,
    );
    assert.equal(stdin(elsewhere)?.inputs.addPreviousOutputInEnv, true);
    const { seen } = await buildWithMocks("practice", ALL_LABS);
    const made = seen.filter(
      ({ type }) => /^(docker|command):/.test(type) && !type.endsWith(":RemoteImage"),
    );
    assert.deepEqual(
      made.slice(0, 2).map(({ name }) => name),
      ["engine", "addresses"],
    );
    const none = await buildWithMocks("basics", { labs: '["namespaces"]' });
    assert.equal(stdin(none.seen), undefined);
  });

  it("keeps the checkout's path out of all inputs, so another clone shows no diff", async () => {
    const { seen, ...outputs } = await buildWithMocks("practice", ALL_LABS);
    const hosts = await Promise.all(
      Object.values(outputs.hosts).map((host) => resolved(output(host))),
    );
    assert.equal(hosts.length, 2);
    const text = JSON.stringify([seen.map(({ inputs }) => inputs), hosts]);
    assert.equal(
      text.includes(PROJECT),
      false,
      text.slice(text.indexOf(PROJECT) - 100).slice(0, 300),
    );
  });

  it("sets replaceOnChanges, ignoreChanges and replaceWith on Docker resources", async () => {
    const { requests } = await buildWithMocks("practice", ALL_LABS);
    const containers = requests.filter(
      (request) => request.getType() === "docker:index/container:Container",
    );
    assert.ok(containers.length > 15);
    for (const request of containers) {
      for (const name of ["healthcheck", "init", "tmpfs"]) {
        assert.ok(request.getReplaceonchangesList().includes(name), request.getName());
      }
      for (const name of ["logOpts", "ulimits"])
        assert.ok(request.getIgnorechangesList().includes(name));
    }
    const images = requests.filter(
      (request) => request.getType() === "docker:index/remoteImage:RemoteImage",
    );
    assert.ok(
      images.length > 0 &&
        images.every((request) => request.getIgnorechangesList().includes("build")),
    );
    const withVolume = containers.filter((request) =>
      /Volume::docker-node[12]$/.test(request.getReplaceWithList().join()),
    );
    assert.deepEqual(withVolume.map((request) => request.getName()).sort(), [
      "outsider",
      "test12",
      "test13",
    ]);
  });

  it("creates one Lab component per lab, and shared resources at the top level", async () => {
    const { requests } = await buildWithMocks("practice", ALL_LABS);
    const top = requests
      .filter((request) => request.getParent() === "")
      .map((each) => [each.getType(), each.getName()]);
    const named = (type: string) =>
      top.filter((each) => each[0] === `dockernet:index:${type}`).map(([, name]) => name);
    assert.deepEqual(named("Lab").sort(), [...COMPATIBLE_LABS].sort());
    assert.deepEqual(["AddressReservation", "EngineIdentity", "PracticeNodes"].flatMap(named), [
      "addresses",
      "engine",
      "practice-nodes",
    ]);
    assert.equal(
      top.length,
      COMPATIBLE_LABS.length + 3 + ["ServiceImage", "ImageCopy"].flatMap(named).length,
    );
  });

  it("creates VMs for practiceNodes: vm, at the addresses that containers would get", async () => {
    const vms = { labs: '["overlay"]', overlay: '{"practiceNodes":"vm","subnet":"10.9.0.0/24"}' };
    const { seen, ...outputs } = await buildWithMocks("basics", vms);
    const types = seen.map(({ type }) => type);
    assert.equal(types.filter((type) => type === "dockernet:index:PracticeVm").length, 2);
    assert.equal(types.filter((type) => type === "dockernet:index:VmDisk").length, 1);
    assert.equal(types.includes("dockernet:index:PracticeNode"), false);
    const images = seen.filter(({ type }) => type.endsWith(":RemoteImage")).map(({ name }) => name);
    assert.deepEqual(
      images.sort(),
      imagesOf(parseConfig(BASICS, vms, "debian"), "overlay").toSorted(),
    );
    const hosts = await resolved(output(outputs.hosts));
    assert.deepEqual(
      Object.values(hosts).map(({ address, slowness }) => [address, slowness]),
      [
        ["10.9.0.141", 6],
        ["10.9.0.142", 6],
      ],
    );
  });

  it("passes a lab's slowness to its practice nodes, and scales their start timeout", async () => {
    for (const lab of ["overlay", "swarm"]) {
      const { seen, hosts } = await buildWithMocks("basics", {
        labs: `["${lab}"]`,
        [lab]: '{"slowness":2.5}',
      });
      assert.deepEqual(
        Object.values(await resolved(output(hosts))).map(({ slowness }) => slowness),
        [2.5, 2.5],
      );
      assert.match(
        JSON.stringify(seen.filter(({ name }) => name === "docker-node1")),
        /WITHIN='?150\b/,
      );
    }
  });

  it("chains containers on a user-defined network, not on docker0 or across hosts", async () => {
    const { requests } = await buildWithMocks("practice", ALL_LABS);
    const pairs = requests
      .filter((request) => request.getType() === "docker:index/container:Container")
      .flatMap((request) =>
        request
          .getDependenciesList()
          .filter((urn) => urn.includes("docker:index/container:Container::"))
          .map((urn) => [urn.split("::").at(-1), request.getName()]),
      );
    const isOrdered = (pair: string) => pairs.some((each) => each.join() === pair);
    const ordered = [
      "hit-counter-redis,hit-counter",
      "docker-node1,docker-node2",
      "web-unpublished,web",
      "peer5,peer6",
      "mac1,mac2",
    ];
    assert.deepEqual([...ordered, "test5,test6", "test12,test13"].filter(isOrdered), ordered);
  });

  it("exports the short outputs from index.ts", async () => {
    const { default: program } = await import("../../../index.ts");
    await recordResources(BASICS);
    const { urls, checks, hosts } =
      (await runtime.runInPulumiStack(() => program(readConfig()))) ?? assert.fail();
    assert.deepEqual(Object.keys(urls), ["web", "counter"]);
    assert.deepEqual([checks, hosts], [undefined, undefined]);
  });

  it("registers components without inputs or dependencies of their own", async () => {
    // These two only group the program's resources, and are not in components/.
    const isComponent = (type: string) => /^dockernet:index:(?!Lab$|PracticeNodes$)/.test(type);
    for (const settings of [ALL_LABS, { labs: '["swarm"]' }]) {
      const { seen, requests } = await buildWithMocks("practice", settings);
      const components = seen.filter(({ type }) => isComponent(type));
      assert.notEqual(components.length, 0);
      for (const { name, inputs } of components) assert.deepEqual(inputs, {}, name);
      for (const request of requests.filter((each) => isComponent(each.getType())))
        assert.deepEqual(request.getDependenciesList(), [], request.getName());
    }
  });
});
