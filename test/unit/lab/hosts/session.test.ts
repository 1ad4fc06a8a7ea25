import assert from "node:assert/strict";
import { parseInterfaces } from "../../../../lab/hosts/interfaces.ts";
import { inspectAsJson, openSession } from "../../../../lab/hosts/sessions.ts";
import { bridgeFaults } from "../../../../lab/network/drivers/bridge.ts";

describe("docker inspect with several object names", () => {
  const told = (stderr: string, stdout = "[1]") =>
    inspectAsJson(
      "docker-node1",
      () => Promise.reject(Object.assign(new Error(), { stdout, stderr })),
      "container",
      ["test12", "test13"],
    );

  it("returns the existing objects if one is missing, even with ssh noise on stderr", async () => {
    assert.equal(await told("Error: No such container: test13\n"), "[1]");
    assert.equal(
      await told(
        "mux_client_request_session: session request failed\nError: No such container: test13\n",
      ),
      "[1]",
    );
  });
  it("throws on any other error, because it is then unknown which objects exist", async () => {
    const silent = / docker-node1 .* containers: /;
    for (const stderr of [
      "",
      "Cannot connect to the Docker daemon at unix:///var/run/docker.sock\n",
      "Error response from daemon: network demo not found\n",
      "error during connect: lookup engine: no such host\n",
      "ssh: connect to host 192.0.2.1 port 22: Connection timed out\n",
    ])
      await assert.rejects(told(stderr), silent, stderr);
    await assert.rejects(
      told("Error: No such container: test13\nerror during connect: EOF\n", "[]"),
      silent,
    );
  });
});

/** Returns `docker network inspect` output for the default bridge, with the given IPAM config. */
const bridgeNetwork = (...blocks: readonly object[]) => ({
  Id: "a085e54c868bbfe1c062bc5d924c53a5a41f9e5ee04fb49ad39e8b9d9634414e",
  Name: "bridge",
  Driver: "bridge",
  IPAM: { Driver: "default", Options: null, Config: blocks },
  Options: {
    "com.docker.network.bridge.default_bridge": "true",
    "com.docker.network.bridge.name": "docker0",
  },
  Labels: {},
});

/** Returns the docker0 interface in the format of `ip -j address show`. */
const docker0 = (...addresses: readonly string[]) => ({
  ifindex: 3,
  ifname: "docker0",
  flags: ["NO-CARRIER", "BROADCAST", "MULTICAST", "UP"],
  addr_info: addresses.map((local) => ({
    family: "inet",
    local,
    prefixlen: 16,
    scope: "global",
    label: "docker0",
  })),
});

describe("the gateway address of docker0", () => {
  const networkOf = async (blocks: readonly object[], addresses: readonly string[]) => {
    const answers: Record<string, string> = {
      "docker network ls": "a085e54c868b",
      "docker network inspect": JSON.stringify([bridgeNetwork(...blocks)]),
      "ip -j address": JSON.stringify([docker0(...addresses)]),
    };
    const asked: string[] = [];
    const session = openSession("a host", async (command) => {
      asked.push(command.join(" "));
      return answers[command.slice(0, 3).join(" ")] ?? assert.fail(`asked ${command.join(" ")}`);
    });
    const network = (await session.networks()).get("bridge");
    assert.ok(network);
    return { network, asked };
  };

  const parsed = (link: object) => parseInterfaces(JSON.stringify([link]))[0] ?? assert.fail();

  it("comes from the engine, which reports the gateway from its second start on", async () => {
    const { network, asked } = await networkOf(
      [{ Subnet: "172.17.0.0/16", Gateway: "172.17.0.1" }],
      [],
    );
    assert.equal(network.gateway, "172.17.0.1");
    assert.equal(asked.length, 2);
  });
  it("is docker0's address inside the subnet if the engine reports no gateway", async () => {
    const { network } = await networkOf([{ Subnet: "172.17.0.0/16" }], ["192.0.2.1", "172.17.0.9"]);
    assert.equal(network.gateway, "172.17.0.9");
    assert.deepEqual(bridgeFaults(network, parsed(docker0("172.17.0.9"))), []);
  });
  it("is the IPv4 address if the network also has an IPv6 gateway", async () => {
    const six = { Subnet: "fd00::/64", Gateway: "fd00::1" };
    const { network } = await networkOf([six, { Subnet: "172.17.0.0/16" }], ["172.17.0.1"]);
    assert.deepEqual([network.gateway, network.subnets], ["172.17.0.1", ["172.17.0.0/16"]]);
  });
  it("is undefined and reported as missing if neither the engine nor docker0 has it", async () => {
    const { network } = await networkOf([{ Subnet: "172.17.0.0/16" }], []);
    assert.equal(network.gateway, undefined);
    const [lost, ...more] = bridgeFaults(network, parsed(docker0()));
    assert.deepEqual(
      [lost?.id, lost?.fix, more],
      ["address-missing", "ip address add 172.17.0.1/16 broadcast + dev docker0", []],
    );
  });
});
