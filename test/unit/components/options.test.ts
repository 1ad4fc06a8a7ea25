import assert from "node:assert/strict";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { Container } from "../../../components/container/Container.ts";
import { HitCounter } from "../../../components/container/HitCounter.ts";
import { LinkedContainer } from "../../../components/container/LinkedContainer.ts";
import { HostScript } from "../../../components/host/HostScript.ts";
import { RemoteEngine } from "../../../components/host/RemoteEngine.ts";
import {
  childOptions,
  componentOptions,
} from "../../../components/internal/pulumi/childOptions.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { NetworkNamespace } from "../../../components/network/NetworkNamespace.ts";
import { VethPair } from "../../../components/network/VethPair.ts";
import {
  type Registered,
  recordResources,
  resolved,
  settled,
} from "../../support/stacks/registered.ts";
import { type Request, recordRequests, requestOf } from "../../support/stacks/requests.ts";

const LABELS = { "dockernet.stack": "practice" };
const SCRIPT = new URL("../../support/hosts/file.sh", import.meta.url);

const CHILDREN = [
  "docker:index/network:Network",
  "docker:index/volume:Volume",
  "docker:index/container:Container",
];
const COMMAND = "command:local:Command";

describe("resource options given to a component", () => {
  let seen: Registered[];
  let requests: Request[];
  beforeEach(async () => {
    seen = await recordResources();
    requests = recordRequests();
  });
  const request = (type: string, name: string) => requestOf(requests, type, name);
  const names = (urns: readonly string[]) => urns.map((urn) => urn.split("::").at(-1));

  it("dependsOn applies to the component's children, not to the component itself", async () => {
    const first = new docker.Volume("first", {});
    const network = { networkName: "net", subnet: "172.30.5.0/24", labels: LABELS };
    new BridgeNetwork("net", network, { dependsOn: [first] });
    const host = { kind: "local" } as const;
    new HostScript(
      "script",
      { host, script: SCRIPT, variables: { FILE: "f" } },
      { dependsOn: first },
    );
    await settled(seen);
    assert.deepEqual(names(request("docker:index/network:Network", "net").getDependenciesList()), [
      "first",
    ]);
    assert.deepEqual(names(request(COMMAND, "script").getDependenciesList()), ["first"]);
    assert.deepEqual(request("dockernet:index:BridgeNetwork", "net").getDependenciesList(), []);
  });

  it("dependsOn and deletedWith reach nested components' children, which keep their own dependencies", async () => {
    const first = new docker.Volume("first", {});
    const args = {
      network: "net",
      images: { redis: "r", web: "w" },
      names: { redis: "r", web: "w", volume: "v" },
      labels: LABELS,
    };
    new HitCounter("hits", args, { dependsOn: first, deletedWith: first });
    await settled(seen);
    const web = request("docker:index/container:Container", "hits");
    assert.deepEqual(names(web.getDependenciesList()).sort(), [
      "first",
      "hits-redis",
      "hits-redis-ready",
    ]);
    assert.deepEqual(names([web.getDeletedwith()]), ["first"]);
    assert.equal(request("dockernet:index:HitCounter", "hits").getDeletedwith(), "");
  });

  it("dependsOn may name a container's own parent, and then covers the parent's other children", async function () {
    this.timeout(10_000);
    const parent = new pulumi.ComponentResource("test:index:App", "app");
    new docker.Volume("first", {}, { parent });
    const args = {
      containerName: "it",
      image: "nginx",
      network: "none",
      labels: { owner: parent.urn },
    };
    await resolved(new Container("it", args, { parent, dependsOn: parent }).containerId);
    assert.ok(
      names(request("docker:index/container:Container", "it").getDependenciesList()).includes(
        "first",
      ),
    );
  });

  it("RemoteEngine.options puts the children on that engine, and deletes them with its storage", async () => {
    const resource = new docker.Container("host", { image: "sha256:1" });
    const storage = new docker.Volume("storage", {});
    const connection = { host: "10.0.0.9", hostKey: "ssh-ed25519 AAAA", privateKey: "k" };
    const { options } = new RemoteEngine("far", {
      host: { kind: "ssh", connection, resource, storage },
    });
    new BridgeNetwork(
      "net",
      { networkName: "net", subnet: "172.30.5.0/24", labels: LABELS },
      options,
    );
    await settled(seen);
    const network = request("docker:index/network:Network", "net");
    assert.match(network.getProvider(), /providers:docker::far/);
    assert.deepEqual(names([network.getDeletedwith(), ...network.getReplaceWithList()]), [
      "storage",
      "storage",
    ]);
    assert.deepEqual(request("dockernet:index:BridgeNetwork", "net").getReplaceWithList(), []);
  });

  /**
   * Creates three components with `opts`. Returns the registration requests of the components
   * (`top`) and of their children.
   */
  async function made(opts: pulumi.ComponentResourceOptions) {
    const end = (namespace: string, address: string) => ({ namespace, interface: "veth", address });
    new BridgeNetwork(
      "net",
      { networkName: "my-net", subnet: "172.30.5.0/24", labels: { a: "b" } },
      opts,
    );
    new VethPair("pair", { ends: [end("a", "10.0.0.1/30"), end("b", "10.0.0.2/30")] }, opts);
    const images = { redis: "sha256:redis", web: "sha256:web" };
    new HitCounter(
      "hits",
      { network: "my-net", images, names: { redis: "redis", web: "web", volume: "hits" } },
      opts,
    );
    await settled(seen);
    const isOurs = (request: Request) => request.getType().startsWith("dockernet:");
    const top = requests.filter((request) => isOurs(request) && request.getParent() === "");
    const children = requests.filter((request) => !isOurs(request) && request.getParent() !== "");
    assert.deepEqual([top.length, children.length], [3, 8]);
    return { top, children };
  }

  it("protect covers every child except the resource that records a container's readiness", async () => {
    const { top, children } = await made({ protect: true });
    for (const request of [...top, ...children])
      assert.equal(request.getProtect(), !request.getName().endsWith("-ready"), request.getName());
  });

  it("a Docker provider in `provider` or `providers` reaches only the Docker children", async () => {
    for (const given of ["provider", "providers"]) {
      const provider = new docker.Provider(given, { host: "ssh://root@10.0.0.9" });
      const { children } = await made(
        given === "provider" ? { provider } : { providers: [provider] },
      );
      for (const request of children) {
        const expected = CHILDREN.includes(request.getType())
          ? new RegExp(`::${given}::${given}-id$`)
          : /^$/;
        assert.match(request.getProvider(), expected, request.getName());
      }
      requests.length = 0;
    }
  });

  it("aliases also cover the children, because their names start with the component's name", async () => {
    const { top, children } = await made({ aliases: [{ name: "old" }] });
    for (const request of top) {
      const [alias] = request.getAliasesList();
      assert.equal(alias?.getSpec()?.getName(), "old");
    }
    for (const request of children) {
      const parent = top.find((each) =>
        request.getParent().split("::")[2]?.startsWith(each.getType()),
      );
      assert.ok(request.getName().startsWith(parent?.getName() ?? "nothing"), request.getName());
    }
  });

  it("transformations apply to the children, and add to ignoreChanges and replaceOnChanges", async () => {
    const { children } = await made({
      transformations: [
        ({ type, props, opts }) =>
          type === COMMAND || CHILDREN.includes(type)
            ? {
                props,
                opts: pulumi.mergeOptions(opts, {
                  ignoreChanges: ["mine"],
                  replaceOnChanges: ["mine"],
                }),
              }
            : undefined,
      ],
    });
    for (const request of children) {
      assert.ok(request.getIgnorechangesList().includes("mine"), request.getName());
      assert.ok(request.getReplaceonchangesList().includes("mine"), request.getName());
      if (request.getType() === "docker:index/container:Container") {
        assert.ok(request.getReplaceonchangesList().includes("healthcheck"));
      }
    }
  });

  it("transforms stay on the component, because Pulumi itself applies them to the children", () => {
    const transforms: pulumi.ResourceTransform[] = [async ({ props, opts }) => ({ props, opts })];
    assert.deepEqual(componentOptions({ transforms }).transforms, transforms);
    assert.equal(childOptions<pulumi.ResourceOptions>({ transforms }, {}).transforms, undefined);
  });

  it("ignoreChanges stays on the component, as for any Pulumi component", async () => {
    const { top, children } = await made({ ignoreChanges: ["mine"] });
    for (const request of top) assert.deepEqual(request.getIgnorechangesList(), ["mine"]);
    for (const request of children)
      assert.ok(!request.getIgnorechangesList().includes("mine"), request.getName());
  });
});

describe("omitted arguments", () => {
  it("default to this stack as owner, the local host, and the container's name as hostname", async () => {
    const seen = await recordResources();
    new NetworkNamespace("test1", { namespace: "test1" });
    new LinkedContainer("a", {
      containerName: "client",
      image: "sha256:box",
      target: "c0ffee",
      alias: "server",
    });
    await settled(seen);
    const text = (name: string) =>
      String(seen.find((each) => each.type === COMMAND && each.name === name)?.inputs.stdin);
    assert.match(text("test1"), /^OWNER='dockernet\/practice'$/m);
    assert.match(text("a"), /^HOST_NAME='client'$/m);
  });
});
