import assert from "node:assert/strict";
import { LabContainer } from "../../../components/container/LabContainer.ts";
import { PublishedService } from "../../../components/container/PublishedService.ts";
import { RemoteEngine } from "../../../components/host/RemoteEngine.ts";
import { parseAssignments } from "../../../components/internal/shell/scriptText.ts";
import { AddressClaim } from "../../../components/network/address-claim/AddressClaim.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import {
  inputsOf,
  type Registered,
  type Request,
  recordRequests,
  recordResources,
  requestOf,
  resolved,
  settled,
} from "../mocks.ts";

const CONTAINER = "docker:index/container:Container";
const COMMON = { image: "sha256:box", labels: { "dockernet.stack": "practice" } };
const HOST_KEY = `ssh-ed25519 ${"AAAAC3NzaC1lZDI1NTE5AAAAI".padEnd(68, "B")}`;

describe("the classes of the first release", () => {
  let seen: Registered[];
  let requests: Request[];
  beforeEach(async () => {
    seen = await recordResources();
    requests = recordRequests();
  });

  const dependsOnNetwork = (name: string) =>
    requestOf(requests, CONTAINER, name)
      .getDependenciesList()
      .some((urn) => urn.endsWith("docker:index/network:Network::net"));
  const network = () => new BridgeNetwork("net", { networkName: "net", subnet: "172.30.5.0/24" });

  for (const mode of ["bridge", "none", "host"] as const) {
    it(`LabContainer takes the network "${mode}" as the network mode`, async () => {
      new LabContainer("box", { ...COMMON, containerName: "box", network: mode });
      await settled(seen);
      const { networkMode, networksAdvanced } = inputsOf(seen, CONTAINER, "box");
      assert.deepEqual([networkMode, networksAdvanced], [mode, undefined]);
    });
  }

  it("LabContainer joins { network } under its host name, and waits for `after`", async () => {
    const box = new LabContainer("box", {
      ...COMMON,
      containerName: "my-box",
      hostname: "test1",
      network: { network: "other-net" },
      after: network(),
    });
    assert.equal(await resolved(box.containerName), "my-box");
    assert.equal(await resolved(box.containerId), "box-id");
    const { networksAdvanced } = inputsOf(seen, CONTAINER, "box");
    assert.deepEqual(networksAdvanced, [{ name: "other-net", aliases: ["test1"] }]);
    assert.ok(dependsOnNetwork("box"));
  });

  it("LabContainer runs on the provider of `engine`", async () => {
    const connection = { host: "10.0.0.11", hostKey: HOST_KEY };
    const engine = new RemoteEngine("node1", { host: { kind: "ssh", connection } });
    new LabContainer("box", { ...COMMON, containerName: "box", network: "bridge", engine });
    await settled(seen);
    const providerUrn = await resolved(engine.provider.urn);
    assert.ok(requestOf(requests, CONTAINER, "box").getProvider().startsWith(`${providerUrn}::`));
  });

  const SERVICE = {
    ...COMMON,
    containerName: "my-web",
    hostname: "web",
    network: "other-net",
    port: 80,
    healthcheck: "true",
  };

  for (const [publish, ip] of [
    [{ port: 8080 }, "127.0.0.1"],
    [{ port: 8080, address: "0.0.0.0" }, "0.0.0.0"],
  ] as const) {
    it(`PublishedService publishes its port with ${JSON.stringify(publish)} on ${ip}`, async () => {
      new PublishedService("web", { ...SERVICE, publish });
      await settled(seen);
      const { ports } = inputsOf(seen, CONTAINER, "web");
      assert.deepEqual(ports, [{ internal: 80, external: 8080, ip, protocol: "tcp" }]);
    });
  }

  it("PublishedService without `publish` opens no port, and waits for `after`", async () => {
    const web = new PublishedService("web", { ...SERVICE, after: network() });
    assert.equal(await resolved(web.containerName), "my-web");
    assert.equal(await resolved(web.hostname), "web");
    assert.equal(inputsOf(seen, CONTAINER, "web").ports, undefined);
    assert.ok(dependsOnNetwork("web"));
  });

  it("AddressClaim passes its owner, subnets, ports and interfaces to the check", async () => {
    new AddressClaim("claim", {
      host: { kind: "local" },
      identity: { project: "dockernet", stack: "mine" },
      subnets: ["10.0.0.0/24", "10.0.1.0/24"],
      ports: ["127.0.0.1:80"],
      interfaces: ["veth1"],
    });
    await settled(seen);
    const { stdin } = inputsOf(seen, "command:local:Command", "claim");
    const { OWNER, SUBNETS, PORTS, INTERFACES } = parseAssignments(String(stdin));
    assert.deepEqual(
      [OWNER, SUBNETS, PORTS, INTERFACES],
      ["dockernet/mine", "10.0.0.0/24 10.0.1.0/24", "127.0.0.1:80", "veth1"],
    );
  });
});
