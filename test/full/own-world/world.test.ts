import assert from "node:assert/strict";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { imagesFrom } from "../../support/images/origin.ts";
import { workshop } from "../../support/workshop.ts";
import { makeWorld, type World } from "../../support/world.ts";

/** A script that creates a namespace which stands in for another host on this machine's LAN. */
const NEIGHBOUR = `ip netns add "$NAME"
  ip link add "$NAME" up type veth peer name eth0 netns "$NAME"
  ip address add "$NEAR/24" dev "$NAME"
  ip -n "$NAME" address add "$FAR/24" dev eth0
  ip -n "$NAME" link set eth0 up
  ip netns exec "$NAME" iptables -A INPUT -i eth0`;

describe("a test's world", function () {
  this.timeout(120_000);
  const { name, subnet } = workshop("lan");
  const env = { NAME: name, NEAR: hostAddress(subnet, 1), FAR: hostAddress(subnet, 2) };
  let world: World;

  before(async () => {
    await run("sh", ["-euc", NEIGHBOUR], { env });
    world = await makeWorld({ http_proxy: `http://${env.FAR}:3128` });
  });
  after(async () => {
    world?.remove();
    await run("ip", ["netns", "delete", name]);
  });

  /** Runs a command behind a prefix, and returns true if a packet has reached the neighbour. */
  async function arrives(prefix: readonly string[], command: string): Promise<boolean> {
    const iptables = (...args: string[]) => run("ip", ["netns", "exec", name, "iptables", ...args]);
    await iptables("--zero");
    await run("env", [...prefix, "sh", "-c", 'timeout 2 bash --norc -c "$0" || :', command], {
      env,
    });
    return !(await iptables("-vS", "INPUT", "1")).includes("-c 0 0");
  }

  for (const [what, command] of Object.entries({
    "a ping": 'ping -c 1 "$FAR"',
    "a connection to port 80": "echo >/dev/tcp/$FAR/80",
    "a query to a host that is no name server of this machine": "echo >/dev/udp/$FAR/53",
  })) {
    it(`keeps ${what} off the LAN`, async () => {
      assert.equal(await arrives([], command), true);
      assert.equal(await arrives(world.inside, command), false);
    });
  }

  it("lets a connection to the proxy for downloads out", async () => {
    assert.equal(await arrives(world.inside, "echo >/dev/tcp/$FAR/3128"), true);
  });

  it("has this machine's images, and can run them", async () => {
    const list = "docker image ls --quiet --no-trunc --filter 'reference=dockernet/*' | sort";
    const inWorld = (script: string) => run("env", [...world.inside, "sh", "-c", script]);
    const here = (await run("sh", ["-c", list])).split("\n");
    assert.deepEqual((await inWorld(list)).split("\n"), here);
    const image = debianImage(imagesFrom());
    assert.equal(await inWorld(`docker run --rm --network none ${image} id -u`), "0");
  });

  it("leaves no firewall rule or chain when the world is removed", async () => {
    const before = await run("iptables", ["-S"]);
    (await makeWorld()).remove();
    assert.equal(await run("iptables", ["-S"]), before);
  });
});
