import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import grpc from "@grpc/grpc-js";
import * as pulumi from "@pulumi/pulumi";
import { isUnknown, unknown } from "@pulumi/pulumi/output.js";
import service from "@pulumi/pulumi/proto/provider_grpc_pb.js";
import messages from "@pulumi/pulumi/proto/provider_pb.js";
import { DockernetProvider } from "../../../../components/provider/provider.ts";
import { componentOf, SCHEMA_TEXT } from "../../../../components/provider/schema.ts";
import { PROJECT } from "../../../../toolchain/environment.ts";
import { naming } from "../../../support/assertions.ts";
import { writeProject } from "../../../support/compose/projects.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  resolved,
  settled,
  textOf,
} from "../../../support/stacks/registered.ts";
import { type Request, recordRequests } from "../../../support/stacks/requests.ts";
import { scratchFolder } from "../../../support/workshop.ts";

const SSH = { kind: "ssh", connection: { host: "10.0.0.11", hostKey: "ssh-ed25519 AAAA" } };
const NODE = { containerName: "node1", image: "sha256:0", network: "lan", address: "10.0.0.11" };
const ENDS = ["a", "b"].map((each, index) => ({
  namespace: each,
  interface: each,
  address: `192.168.1.${index + 1}/24`,
}));

/**
 * Valid inputs for each component. The strings "key" and "node" are placeholders for the URNs of an
 * SshKey and a PracticeNode that the test creates first.
 */
const INPUTS: Readonly<Record<string, object>> = {
  SshKey: { file: ".keys/id" },
  PracticeNode: { ...NODE, userKey: "key" },
  BridgeNetwork: { networkName: "net", subnet: "172.30.5.0/24", labels: { a: "b" } },
  ClusterStoreEngine: {
    host: SSH,
    endpoint: "http://10.0.0.11:2379",
    clusterToken: "t",
    address: "10.0.0.11",
    peers: ["10.0.0.12"],
  },
  ComposeProject: {
    files: [writeProject({ services: { web: { image: "example/web" } } })],
    profiles: ["debug"],
  },
  Container: {
    containerName: "web",
    image: "sha256:0",
    network: "net",
    publish: { port: 8080, containerPort: 80 },
  },
  DockerEngine: { host: SSH },
  EtcdCluster: {
    members: [{ memberName: "node1", address: "10.0.0.11", host: { kind: "ssh", node: "node" } }],
  },
  HitCounter: {
    network: "net",
    images: { redis: "sha256:0", web: "sha256:1" },
    names: { redis: "r", web: "w", volume: "v" },
  },
  ImageCopy: { image: "sha256:0", host: SSH },
  LinkedContainer: { containerName: "c", image: "sha256:0", target: "t", alias: "t" },
  MacvlanNetwork: {
    networkName: "net",
    parent: "eth0",
    subnet: "192.168.7.0/24",
    gateway: "192.168.7.1",
    ipRange: "192.168.7.128/25",
  },
  NetworkNamespace: { namespace: "ns", host: { kind: "local" } },
  OutsideHost: {
    containerName: "c",
    image: "sha256:0",
    interface: "out",
    subnet: "192.168.9.0/30",
  },
  Reachability: { from: "a", to: "b", port: 80, expect: "blocked", image: "sha256:0" },
  OverlayNetwork: {
    networkName: "demo",
    subnet: "10.10.0.0/24",
    engines: [{ host: SSH, store: "etcd://10.0.0.11:2379" }],
    clusterToken: "t",
  },
  ServiceImage: { source: { packaged: "web" } },
  SwarmCluster: {
    nodes: [
      {
        nodeName: "node1",
        address: "10.0.0.11",
        role: "manager",
        host: { kind: "ssh", node: "node" },
      },
    ],
  },
  SwarmNetwork: { networkName: "demo", manager: SSH, clusterId: "c" },
  SwarmService: {
    serviceName: "web",
    manager: SSH,
    clusterId: "c",
    image: "sha256:0",
    publish: [{ address: "0.0.0.0", port: 80, containerPort: 80 }],
  },
  VethPair: { ends: ENDS },
};

describe("the Pulumi provider that offers the components to other languages", () => {
  let seen: Registered[];
  let requests: Request[];
  let provider: DockernetProvider;
  let references: Record<string, string>;

  beforeEach(async () => {
    seen = await recordResources();
    requests = recordRequests();
    provider = new DockernetProvider();
    references = {};
  });

  const make = async (component: string, inputs: object, name = "it", options = {}) => {
    const { urn, state } = await provider.construct(
      name,
      `dockernet:index:${component}`,
      inputs,
      options,
    );
    await settled(seen);
    return { urn: urn as string, state };
  };
  /**
   * Returns the inputs with each placeholder replaced by a URN, which is how the Pulumi engine
   * sends a reference to a resource.
   */
  const referring = (inputs: object): object =>
    JSON.parse(JSON.stringify(inputs), (_, value) => references[value] ?? value);
  const prepare = async () => {
    references.key = (await make("SshKey", { file: ".keys/id" }, "key")).urn;
    references.node = (
      await make("PracticeNode", { ...NODE, userKey: references.key }, "node1")
    ).urn;
  };
  const refusal = async (component: string, inputs: object, ...named: string[]) => {
    const before = seen.length;
    await assert.rejects(make(component, inputs), (error: Error) => {
      assert.ok(
        pulumi.RunError.isInstance(error) || pulumi.ResourceError.isInstance(error),
        String(error),
      );
      assert.doesNotMatch(error.message, /\n|swordfish/);
      return naming(...named)(error);
    });
    assert.deepEqual(
      seen.slice(before).filter(({ type }) => !type.startsWith("dockernet:")),
      [],
    );
  };

  it("accepts a health check object, and refuses a number or an unknown key", async () => {
    const healthcheck = { tests: ["CMD", "true"], retries: 2 };
    await make("Container", { ...INPUTS.Container, healthcheck });
    assert.deepEqual(
      inputsOf(seen, "docker:index/container:Container", "it").healthcheck,
      healthcheck,
    );
    await refusal("Container", { ...INPUTS.Container, healthcheck: 5 }, "healthcheck", "5");
    await refusal(
      "Container",
      { ...INPUTS.Container, healthcheck: { test: [] } },
      "healthcheck.test",
      "tests",
    );
  });

  it("passes etcd's compaction, metrics port and clients on, and returns a secret key", async () => {
    await prepare();
    const settings = { compaction: "72h", metricsPort: 2381, clients: ["shop"] };
    const { state } = await make("EtcdCluster", referring({ ...INPUTS.EtcdCluster, ...settings }));
    const script = textOf(inputsOf(seen, "command:remote:Command", "it-node1@node1").stdin);
    assert.match(script, /^FLAGS='.* --auto-compaction-retention=72h'$/m);
    assert.deepEqual(await resolved(state.metricsTargets), ["10.0.0.11:2381"]);
    assert.ok(await pulumi.isSecret(state.clientCredentials.shop.privateKey));
  });

  it("creates every component in the schema, and returns all of the declared outputs", async () => {
    assert.deepEqual(
      Object.keys(JSON.parse(SCHEMA_TEXT).resources).sort(),
      tokens(Object.keys(INPUTS)).sort(),
    );
    await prepare();
    for (const [component, inputs] of Object.entries(INPUTS)) {
      const { state } = await make(component, referring(inputs), component.toLowerCase());
      const outputs = Object.keys(componentOf(`dockernet:index:${component}`)?.properties ?? {});
      assert.deepEqual(Object.keys(state).sort(), outputs.sort());
      for (const output of outputs)
        assert.notEqual(state[output], undefined, `${component}.${output}`);
      assert.ok(
        seen.some(
          ({ type, name }) => type.endsWith(`:${component}`) && name === component.toLowerCase(),
        ),
      );
    }
  });

  it("exposes a practice node as a host reference without keys, which other components can use", async () => {
    await prepare();
    const { state } = await make("PracticeNode", { ...NODE, userKey: references.key }, "node2");
    assert.deepEqual(Object.keys(state.host).sort(), ["kind", "name", "node"]);
    assert.equal(state.userHost.sudo, true);
    await make(
      "NetworkNamespace",
      { namespace: "ns", host: pulumi.output(state.userHost) },
      "inside",
    );
    const { connection, create } = inputsOf(seen, "command:remote:Command", "inside@node2") as {
      readonly connection: { readonly value: { readonly user: string } };
      readonly create: string;
    };
    assert.equal(connection.value.user, "lab");
    assert.match(create, /^sudo /);
    await make(
      "NetworkNamespace",
      { namespace: "ns", host: { kind: "ssh", node: references.node } },
      "other",
    );
    assert.ok(inputsOf(seen, "command:remote:Command", "other@node1"));
  });

  it("takes hosts for a swarm, that swarm for a network, and a host for a container", async () => {
    const { urn: cluster } = await make("SwarmCluster", { hosts: { node1: SSH } }, "swarm");
    await make("SwarmNetwork", { networkName: "demo", cluster }, "demo");
    const script = String(inputsOf(seen, "command:remote:Command", "demo").stdin);
    assert.match(script, /^CLUSTER='[0-9a-f]{25}'$/m);
    for (const name of ["one", "two"])
      await make("Container", { ...INPUTS.Container, host: SSH }, name);
    assert.equal(seen.filter(({ type }) => type === "pulumi:providers:docker").length, 1);
  });

  it("passes the protect and aliases options on to the component", async () => {
    const protect = true;
    await make("BridgeNetwork", INPUTS.BridgeNetwork ?? {}, "net", {
      protect,
      aliases: [{ name: "old" }],
    });
    const component = requests.find((each) => each.getType() === "dockernet:index:BridgeNetwork");
    assert.equal(component?.getProtect(), true);
    assert.deepEqual(
      component?.getAliasesList().map((each) => each.getSpec()?.getName()),
      ["old"],
    );
    assert.equal(
      requests.find((each) => each.getType() === "docker:index/network:Network")?.getProtect(),
      true,
    );
  });

  it("keeps secret inputs secret, and marks private keys as secret even if the program did not", async () => {
    const connection = { ...SSH.connection, privateKey: "swordfish" };
    await make("NetworkNamespace", {
      namespace: pulumi.secret("ns"),
      host: { kind: "ssh", connection },
    });
    const { connection: passed, stdin } = inputsOf(seen, "command:remote:Command", "it");
    for (const value of [passed, stdin]) {
      assert.equal(
        (value as Record<string, unknown>)[pulumi.runtime.specialSigKey],
        pulumi.runtime.specialSecretSig,
      );
    }
    const { state } = await make("SshKey", {}, "key");
    assert.equal(await pulumi.isSecret(state.privateKey), true);
    assert.equal(await pulumi.isSecret(state.publicKey), false);
  });

  it("keeps an unknown input unknown, even inside a list that is itself an output", async () => {
    const name = pulumi.output(unknown) as unknown as pulumi.Output<string>;
    const { state } = await make("BridgeNetwork", { networkName: name, subnet: "172.30.5.0/24" });
    assert.deepEqual(await known(state.networkName), false);
    assert.equal(await resolved(state.gateway as pulumi.Output<string>), "172.30.5.1");
    const ends = pulumi.output([ENDS[0], { ...ENDS[1], namespace: unknown }]);
    const pair = await make("VethPair", { ends }, "pair");
    assert.deepEqual(await known(pair.state.interfaces), false);
  });

  const on = (host: unknown) => ["NetworkNamespace", { namespace: "a", host }] as const;
  const wrongKey = { ...SSH.connection, privateKey: pulumi.secret(["swordfish"]) };
  for (const [component, inputs, ...named] of [
    ["BridgeNetwork", { subnet: "172.30.5.0/24" }, "networkName:", "missing"],
    ["BridgeNetwork", { networkName: "a", subnet: 4 }, "subnet:", "string", "4"],
    ["BridgeNetwork", { networkName: "a", subnt: "b" }, "subnt:", "networkName, subnet"],
    ["BridgeNetwork", { networkName: "a", subnet: "10.0.0.1/24" }, "10.0.0.0/24"],
    ["BridgeNetwork", { ...INPUTS.BridgeNetwork, labels: ["a"] }, "labels:", "object", '["a"]'],
    [
      "Container",
      { ...INPUTS.Container, publish: { port: 1 } },
      "publish.containerPort:",
      "missing",
    ],
    ["Container", { ...INPUTS.Container, command: "sh" }, "command:", "list", '"sh"'],
    [
      "EtcdCluster",
      { members: [{ memberName: "a", address: "b" }] },
      "members[0].host:",
      "missing",
    ],
    [
      "EtcdCluster",
      { members: [], supervisor: "init" },
      "supervisor:",
      "systemd",
      "nohup",
      '"init"',
    ],
    [
      "EtcdCluster",
      { members: [], source: { kind: "archive" } },
      "source.version:",
      "missing",
      "archive",
    ],
    [...on({ kind: "ssh" }), "host.connection:", "missing", "ssh"],
    [...on({ kind: "local", sudo: true }), "host.sudo:", "ssh"],
    [...on({ kind: "ssh", node: "urn:b" }), "host.node:"],
    [...on({ ...SSH, name: pulumi.secret("swordfish") }), "host.name:", "secret"],
    [
      ...on({ kind: "ssh", connection: wrongKey }),
      "host.connection.privateKey:",
      "string",
      "secret",
    ],
    [...on(pulumi.output(unknown)), "host:", "preview"],
    ["PracticeNode", { ...NODE, userKey: "urn:b" }, "userKey:", "SshKey"],
    [
      "ServiceImage",
      { source: { repository: "a" } },
      "source.context:",
      "missing",
      "reference",
      "packaged",
    ],
    [
      "ServiceImage",
      { source: { packaged: "vm" } },
      "source.packaged:",
      "web",
      "box",
      "node",
      '"vm"',
    ],
    ["VethPair", { ends: ENDS.slice(1) }, "ends:", "2", "1"],
  ] as const) {
    it(`refuses a bad input with a one-line error free of secrets: ${component}, ${named.join(" ")}`, () =>
      refusal(component, inputs, ...named));
  }

  it("refuses a resource type that is not in the schema", async () => {
    await assert.rejects(make("HostScript", {}), naming("dockernet:index:HostScript"));
  });
});

const RUN_PLUGIN = fileURLToPath(import.meta.resolve("@pulumi/pulumi/cmd/run-plugin/index.js"));

/**
 * The node arguments with which Pulumi's language host starts a folder that has a
 * PulumiPlugin.yaml, both in plain Pulumi and under the project's commands.
 */
const STARTS = {
  "Pulumi's SDK": [RUN_PLUGIN],
  "a Node.js without TypeScript": ["--no-experimental-strip-types", RUN_PLUGIN],
  "the project's commands": [join(PROJECT, "toolchain", "runProgram.cjs")],
};

describe("the project's folder as a package for `pulumi package add`", () => {
  for (const [who, start] of Object.entries(STARTS)) {
    it(`serves its schema when started by ${who}, even from a program with its own tsconfig`, async () => {
      const cwd = scratchFolder();
      writeFileSync(
        join(cwd, "tsconfig.json"),
        '{ "compilerOptions": { "module": "commonjs" }, "files": [] }',
      );
      // The provider needs the Pulumi engine's address only to create resources, so pass "none".
      const plugin = spawn(process.execPath, [...start, PROJECT, "none"], {
        cwd,
        stdio: ["ignore", "pipe", "inherit"],
      });
      try {
        const [port] = await once(createInterface(plugin.stdout), "line");
        const client = new service.ResourceProviderClient(
          `127.0.0.1:${port}`,
          grpc.credentials.createInsecure(),
        );
        const schema = await new Promise((resolve, reject) => {
          client.getSchema(new messages.GetSchemaRequest(), (error, answer) =>
            error ? reject(error) : resolve(answer.getSchema()),
          );
        });
        client.close();
        assert.equal(schema, SCHEMA_TEXT);
      } finally {
        plugin.kill();
      }
    }).timeout(120_000);
  }
});

const tokens = (names: readonly string[]) => names.map((name) => `dockernet:index:${name}`);

/** Returns true if the output's value is known. */
const known = async (output: unknown): Promise<boolean> => {
  const { promise } = output as { readonly promise: (withUnknowns: boolean) => Promise<unknown> };
  const value = await promise(true);
  return value !== undefined && !isUnknown(value);
};
