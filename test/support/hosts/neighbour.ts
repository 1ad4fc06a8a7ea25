import assert from "node:assert/strict";
import { join } from "node:path";
import { quote } from "../../../components/internal/util/quote.ts";
import { bundle } from "../../../toolchain/package/bundle.js";
import { eventually } from "../assertions.ts";
import { scratchFolder } from "../workshop.ts";
import type { BareHosts } from "./bareHosts.ts";

const CONTAINERS = {
  "hand-local": "--publish 127.0.0.1:8091:80",
  "hand-unpublished": "",
  "hand-later": "--network hand-later --publish 127.0.0.1:8092:80",
  "hand-public": "--network hand-later --publish 8093:80",
};
const NAMES = Object.keys(CONTAINERS).join(" ");

interface Story {
  readonly hosts: () => BareHosts;
  readonly up: () => Promise<unknown>;
  readonly assertUnchanged: () => Promise<unknown>;
  /** Reboots h1, and waits for the stack's services. */
  readonly reboot: () => Promise<unknown>;
}

/**
 * Defines tests in which a machine on the LAN routes to the containers of h1, whose engine
 * `DockerEngine` has installed in a version before 28.
 */
export function itKeepsNeighbourOut({ hosts, up, assertUnchanged, reboot }: Story): void {
  const on = (script: string) => hosts().on("h1", script);
  const hostAddress = () => hosts().settings[0]?.address ?? assert.fail("no host");
  const neighbourAddress = () => hostAddress().replace(/\d+$/, "250");
  const addressOf = (container: string) =>
    on(`docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${container}`);

  /** The neighbour is a namespace on h2's link, which sends every packet to h1. */
  async function reachedByNeighbour(): Promise<string[]> {
    const targets = {
      local: await addressOf("hand-local"),
      unpublished: await addressOf("hand-unpublished"),
      later: await addressOf("hand-later"),
      loopback: "127.0.0.1:8091",
      published: `${hostAddress()}:8093`,
    };
    const requests = Object.entries(targets).map(
      ([name, target]) => `curl -fs -m 3 -o /dev/null ${target} && echo ${name} &`,
    );
    const script = `nsenter --net=/proc/1/ns/net ip link add lan link eth0 netns $$ type macvlan
      ip address add ${neighbourAddress()}/24 dev lan
      ip link set lan up
      echo 1 >/proc/sys/net/ipv4/conf/lan/route_localnet
      ip route add default via ${hostAddress()}
      ${requests.join("\n")}
      wait`;
    const printed = await hosts().on("h2", `unshare --net sh -euc ${quote(script)}`);
    return printed.split("\n").filter(Boolean).sort();
  }

  async function assertOnlyPublished(): Promise<void> {
    // A container that is still starting would pass for a blocked container.
    for (const name of Object.keys(CONTAINERS))
      await eventually(() => on(`docker exec ${name} curl -fsS -o /dev/null localhost`));
    assert.deepEqual(await reachedByNeighbour(), ["published"]);
  }

  async function assertOwnTrafficPasses(): Promise<void> {
    const request = (target: string) => `curl -fsS -m 10 -o /dev/null ${target}`;
    const unpublished = await addressOf("hand-unpublished");
    await on(`${request("127.0.0.1:8091")}
      ${request(unpublished)}
      docker exec hand-local ${request(unpublished)}
      docker exec hand-local ${request(`${hostAddress()}:8093`)}
      docker exec hand-later ${request("hand-public")}
      docker exec hand-later bash -c 'exec 3<>/dev/tcp/${hosts().settings[1]?.address}/22'`);
  }

  it("lets a neighbour reach only the public port, also on a later bridge with its own name", async () => {
    await on("docker network create --opt com.docker.network.bridge.name=later0 hand-later");
    const { nginx } = hosts().registry.hostImages;
    for (const [name, options] of Object.entries(CONTAINERS))
      await on(`docker run --detach --restart always --name ${name} ${options} ${nginx}`);
    // The policy is ACCEPT on a host that forwarded packets before Docker started.
    for (const policy of ["DROP", "ACCEPT"]) {
      await on(`iptables -P FORWARD ${policy}`);
      await assertOnlyPublished();
      await assertOwnTrafficPasses();
    }
  });

  it("names bridge-filter in explain for the neighbour, but not for a container", async () => {
    const file = join(scratchFolder(), "dockernet.cjs");
    await bundle(file);
    await on("mkdir /opt/explain");
    await hosts().copyTo("h1", file, "/opt/explain/dockernet.cjs");
    await hosts().copyTo("h1", process.execPath, "/opt/explain/node");
    const faults = async (from: string, to: string) => {
      const printed = await on(
        `cd /opt/explain; ./node dockernet.cjs explain ${from} ${to} --json || [ $? = 1 ]`,
      );
      return JSON.parse(printed).faults.map(({ id }: { id: string }) => id);
    };
    const local = `${await addressOf("hand-local")}:80`;
    try {
      assert.deepEqual(await faults(neighbourAddress(), local), ["bridge-filter"]);
      assert.deepEqual(await faults(neighbourAddress(), "host:8093"), []);
      assert.deepEqual(await faults("hand-unpublished", local), []);
      assert.deepEqual(await faults("hand-later", local), ["network-unshared"]);
    } finally {
      await on("rm -r /opt/explain");
    }
  });

  it("lets the neighbour reach every container after a flush, until an up that restarts no engine", async () => {
    const engine = await on("pidof dockerd");
    await on("iptables -F DOCKER-USER; iptables -A DOCKER-USER -j RETURN");
    const all = ["later", "local", "loopback", "published", "unpublished"];
    assert.deepEqual(await reachedByNeighbour(), all);
    await up();
    await assertOnlyPublished();
    assert.equal(await on("pidof dockerd"), engine);
    await assertUnchanged();
  });

  it("admits the neighbour by an administrator's rule that is older than the filter", async () => {
    const rule = `DOCKER-USER -s ${neighbourAddress()} -o later0 -j ACCEPT`;
    await on(`iptables -F DOCKER-USER; iptables -A ${rule}; systemctl start dockernet-bridges`);
    assert.deepEqual(await reachedByNeighbour(), ["later", "published"]);
    await on(`iptables -D ${rule}`);
  });

  it("keeps the neighbour out after a restart of the engine, and after a reboot", async () => {
    await on("systemctl restart docker");
    await assertOnlyPublished();
    await reboot();
    await assertOnlyPublished();
    await on(`docker rm --force --volumes ${NAMES}; docker network rm hand-later`);
  });
}
