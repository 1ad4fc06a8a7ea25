import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import * as dockernet from "../../../components/index.ts";
import { framed } from "../../../components/internal/shell/frame.ts";
import { mocks } from "../../../components/provider/mocks.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { writeFiles } from "../../support/compose/projects.ts";
import { README_PROGRAM } from "../../support/guides.ts";
import { inputsOf, type Registered, resolved } from "../../support/stacks/registered.ts";
import { recordRequests, requestOf } from "../../support/stacks/requests.ts";
import { withoutStackTraces } from "../../support/stackTraces.ts";
import { scratchFolder } from "../../support/workshop.ts";

const CONTAINER = "docker:index/container:Container";
const PROVIDER = "pulumi:providers:docker";

const hostAt = (address: string, more: Partial<dockernet.SshHost> = {}): dockernet.SshHost => ({
  kind: "ssh",
  connection: { host: address, hostKey: "ssh-ed25519 AAAA" },
  ...more,
});

/** Runs a program under the package's mocks, as a user's unit test does. */
async function mocked(program: () => unknown) {
  const seen: Registered[] = [];
  const noting = mocks((resource) => {
    seen.push(resource);
    // Each creation of an etcd cluster would draw a new token.
    const isCreation = resource.name === "etcd-creation";
    return isCreation ? { stdout: framed("etcd-cluster-0123456789ab") } : undefined;
  });
  await pulumi.runtime.setMocks(noting, "shop", "dev");
  const requests = recordRequests();
  await withoutStackTraces(async () => {
    await program();
    // The SDK's types lack this function.
    await Reflect.get(pulumi.runtime, "waitForRPCs")();
  });
  const providerOf = (name: string) =>
    requestOf(requests, CONTAINER, name).getProvider().split("::").at(-2);
  return { seen, requests, providerOf };
}

describe("the README's own program", () => {
  afterEach(() => pulumi.runtime.setAllConfig({}));

  it("has at most 30 lines of 100 columns after its imports", () => {
    const lines = README_PROGRAM.text
      .replaceAll(/^import .*\n/gm, "")
      .trim()
      .split("\n");
    assert.ok(lines.length <= 30, `${lines.length} lines`);
    assert.deepEqual(
      lines.filter((line) => line.length > 100),
      [],
    );
  });

  it("has one connection for each host with the README's settings, after that host's engine", async () => {
    const file = join(scratchFolder(), "program.mts");
    const text = README_PROGRAM.text
      .replaceAll('"dockernet"', JSON.stringify(join(PROJECT, "components/index.ts")))
      .replace('"@pulumi/pulumi"', JSON.stringify(import.meta.resolve("@pulumi/pulumi")));
    writeFiles(join(file, ".."), { "program.mts": text });
    const settings = README_PROGRAM.commands
      .replaceAll("…", "")
      .matchAll(/--plaintext "?(\w+)=(ssh-\S+ \w+|\S+)/g);
    const { seen, requests, providerOf } = await mocked(() => {
      for (const [, key, value = ""] of settings) pulumi.runtime.setConfig(`shop:${key}`, value);
      return import(file);
    });

    const [first = "", second = ""] = ["engine-of-node1", "engine-of-node2"];
    assert.deepEqual(["hits", "nginx", "hits-redis"].map(providerOf), [first, first, second]);
    assert.equal(seen.filter(({ type }) => type === PROVIDER).length, 2);
    const awaited = requestOf(requests, PROVIDER, second).getDependenciesList();
    assert.deepEqual(
      awaited.map((urn) => urn.split("::").at(-1)),
      ["node2"],
    );
    assert.equal(inputsOf(seen, CONTAINER, "hits-redis").name, "shop-dev-hits-redis");
  });
});

describe("a program that passes hosts and clusters", () => {
  it("declares the same resources as a program with members, nodes and managers", async () => {
    const hosts = {
      a: hostAt("203.0.113.1", { privateAddress: "10.0.8.1" }),
      b: hostAt("10.0.8.2"),
    };
    const service = { serviceName: "web", image: "nginx" };
    const short = await mocked(() => {
      new dockernet.EtcdCluster("etcd", { hosts, tls: false });
      const cluster = new dockernet.SwarmCluster("swarm", { hosts });
      new dockernet.SwarmNetwork("net", { networkName: "net", cluster });
      new dockernet.SwarmService("web", { ...service, cluster });
    });
    const long = await mocked(() => {
      const a = { host: hosts.a, address: "10.0.8.1" };
      const b = { host: hosts.b, address: "10.0.8.2" };
      const members = [
        { ...a, memberName: "a" },
        { ...b, memberName: "b" },
      ];
      new dockernet.EtcdCluster("etcd", { members, tls: false });
      const nodes = [
        { ...a, nodeName: "a", role: "manager" },
        { ...b, nodeName: "b" },
      ] as const;
      const { clusterId } = new dockernet.SwarmCluster("swarm", { nodes });
      const inSwarm = { manager: hosts.a, clusterId };
      new dockernet.SwarmNetwork("net", {
        networkName: "net",
        ...inSwarm,
        users: [{ host: hosts.b }],
      });
      new dockernet.SwarmService("web", { ...service, ...inSwarm });
    });

    const shapeOf = ({ type, name, inputs }: Registered) => JSON.stringify([type, name, inputs]);
    const [inShort = [], inLong = []] = [short, long].map(({ seen }) => seen.map(shapeOf).sort());
    assert.ok(inShort.length > 10);
    const differing = inShort.filter((shape, index) => shape !== inLong[index]);
    assert.deepEqual([inShort.length, differing], [inLong.length, []]);
  });

  it("gives a host that it describes twice one connection", async () => {
    const container = { image: "nginx", network: "bridge" };
    const { providerOf } = await mocked(() => {
      for (const name of ["one", "two"])
        new dockernet.Container(name, {
          ...container,
          containerName: name,
          host: hostAt("10.0.8.1"),
        });
    });
    assert.deepEqual(["one", "two"].map(providerOf), Array(2).fill("engine-of-10.0.8.1"));
  });
});

describe("the package's mocks", () => {
  it("give etcd real certificates, so that a container which uses them is registered", async () => {
    let certificate = "";
    const { seen } = await mocked(async () => {
      const etcd = new dockernet.EtcdCluster("etcd", { hosts: { a: hostAt("10.0.8.1") } });
      const files = [{ target: "/cert.pem", content: etcd.clientCertificate }];
      new dockernet.Container("client", {
        containerName: "client",
        image: "app",
        network: "bridge",
        files,
      });
      certificate = await resolved(etcd.clientCertificate);
    });
    assert.match(new X509Certificate(certificate).subject, /etcd-client/);
    assert.equal(inputsOf(seen, CONTAINER, "client").name, "client");
  });

  it("do not run a program's own script, which may be given as a path", async () => {
    const folder = scratchFolder();
    writeFiles(folder, { "own.sh": "check() { :; }\nup() { echo ran; }\ndown() { :; }\n" });
    let printed: unknown;
    await mocked(async () => {
      printed = await resolved(
        new dockernet.HostScript("own", { script: join(folder, "own.sh") }).stdout,
      );
    });
    assert.equal(printed, "");
  });
});

describe("the dependencies of a swarm", () => {
  async function dependenciesOf(size: number) {
    const numbers = Array.from({ length: size }, (_, index) => index + 1);
    const hosts = Object.fromEntries(numbers.map((each) => [`n${each}`, hostAt(`10.0.0.${each}`)]));
    const { requests } = await mocked(() => {
      for (const [name, host] of Object.entries(hosts)) new dockernet.DockerEngine(name, { host });
      new dockernet.SwarmCluster("swarm", { hosts });
    });
    const namesIn = (urns: string[]) => urns.map((urn) => urn.split("::").at(-1));
    return new Map(requests.map((each) => [each.getName(), namesIn(each.getDependenciesList())]));
  }

  it("grow in proportion to the hosts, and a node still waits for all guards", async function () {
    this.timeout(60_000);
    const [few, many] = [await dependenciesOf(4), await dependenciesOf(12)];
    const count = (lists: typeof few) => [...lists.values()].flat().length;
    assert.ok(count(many) <= 3.5 * count(few), `${count(few)} and ${count(many)}`);
    for (const node of ["swarm-n1", "swarm-n4"])
      assert.ok(few.get(node)?.includes("swarm-guarded"));
    assert.deepEqual(
      few.get("swarm-guarded")?.sort(),
      [1, 2, 3, 4].map((each) => `swarm-guard-of-n${each}`),
    );
  });
});
