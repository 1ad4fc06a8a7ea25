import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import type { SshHost } from "../../../components/host/HostScript.ts";
import { ImageCopy } from "../../../components/image/ImageCopy.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { type CommandFailure, errorTail, run } from "../../../components/internal/util/run.ts";
import { EMULATED_SLOWNESS } from "../../../components/practice/vm/defaults.ts";
import { SwarmCluster } from "../../../components/swarm/SwarmCluster.ts";
import { SwarmNetwork } from "../../../components/swarm/SwarmNetwork.ts";
import { SwarmService } from "../../../components/swarm/SwarmService.ts";
import { runOverSsh } from "../../../lab/hosts/overSsh.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { eventually } from "../../support/assertions.ts";
import { STRANGER } from "../../support/hosts/bareHosts.ts";
import {
  makePracticeVms,
  type PracticeVmHost,
  type PracticeVms,
} from "../../support/hosts/practiceVms.ts";
import {
  asStranger,
  PINGS,
  pingsFromStranger,
  portsOpenToStranger,
} from "../../support/hosts/stranger.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

/**
 * A web server that responds with its hostname, which is the container ID and so identifies the
 * swarm task.
 */
const ANSWER = "mkdir /www && hostname >/www/index.html && exec httpd -f -p 8000 -h /www";
const HEALTH = "wget -q -O /dev/null http://127.0.0.1:8000/";
const WEB_PORT = 8080;
const SINGLE_PORT = 8081;
/** The number of requests to send to a service with two tasks, so that both tasks respond. */
const REQUESTS = 6;
const REBOOT_MS = 400_000;
const PAUSE_MS = 5_000;
/** The exit code of `docker run` if the engine could not start the container. */
const NOT_STARTED = 125;
const ATTEMPTS = 3;

describe("Swarm mode on kernels with ip_vs and ESP, on two virtual machines of Debian 13", function () {
  this.timeout(1_200_000);
  const shop = workshop("vs");
  const { work, keyFile } = shop;
  const sealed = `10.${randomInt(128, 192)}.${randomInt(256)}.0/24`;
  let machines: PracticeVms;
  let stack: TestStack;
  let image: string;

  const machine = (index: 0 | 1): PracticeVmHost =>
    machines.hosts[index] ?? assert.fail("no machine");
  const atIndex = (index: 0 | 1, script: string): Promise<string> => {
    const { address, hostKey } = machine(index);
    const access = { address, hostKey, port: 22, user: "lab", keyFile, sudo: true };
    return runOverSsh(access, script, { timeoutMs: 120_000 });
  };
  /**
   * Runs a temporary container. An engine that is short of CPU can fail to join an overlay (see
   * known-issues.md), so a container that has not started gets further attempts.
   */
  const dockerRun = async (index: 0 | 1, words: string): Promise<string> => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await atIndex(index, `docker run --rm ${words}`);
      } catch (error) {
        if ((error as CommandFailure).code !== NOT_STARTED || attempt === ATTEMPTS) throw error;
        console.log(`      docker run repeated, after: ${errorTail(error, 3)}`);
      }
    }
  };
  /** Runs a script in a temporary container on the encrypted overlay network. */
  const inside = (index: 0 | 1, script: string): Promise<string> =>
    dockerRun(index, `--network sealed ${image} sh -c '${script}'`);
  const hostOf = ({ name: host, address, hostKey }: PracticeVmHost): SshHost => {
    const connection = {
      host: address,
      user: "lab",
      hostKey,
      privateKey: readFileSync(keyFile, "utf8"),
    };
    return {
      kind: "ssh",
      name: host,
      connection,
      keyFile,
      sudo: true,
      slowness: EMULATED_SLOWNESS,
    };
  };

  const program: PulumiFn = async () => {
    const tiny = new ServiceImage("tiny", { source: imageSource("tiny", "debian") }).imageId;
    const hosts = machines.hosts.map((each) => {
      const host = hostOf(each);
      return {
        ...each,
        host,
        copy: new ImageCopy(`tiny-${each.name}`, { image: tiny, host }).imageId,
      };
    });
    const [first, second] = hosts;
    if (!first || !second) throw new Error("expected two machines");
    const { clusterId } = new SwarmCluster("swarm", {
      nodes: hosts.map(({ name: nodeName, address, host }, index) => {
        return { nodeName, address, host, role: index === 0 ? "manager" : "worker" };
      }),
    });
    const { networkName } = new SwarmNetwork("sealed", {
      networkName: "sealed",
      subnet: sealed,
      encrypted: true,
      manager: first.host,
      clusterId,
      users: [{ host: second.host, image: second.copy }],
    });
    const common = {
      manager: first.host,
      clusterId,
      image: first.copy,
      networks: [networkName],
      endpointMode: "vip" as const,
      command: ["sh", "-c", ANSWER],
      healthcheck: HEALTH,
      healthTimeoutSec: 300,
    };
    const published = (port: number) => [
      { address: "0.0.0.0", port, containerPort: 8000, mode: "ingress" as const },
    ];
    const both = { serviceName: "web", replicas: 2, maxPerNode: 1, publish: published(WEB_PORT) };
    const alone = {
      serviceName: "single",
      constraints: ["node.role==manager"],
      publish: published(SINGLE_PORT),
    };
    new SwarmService("web", { ...common, ...both });
    new SwarmService("single", { ...common, ...alone, replicas: 1 });
    return { image: first.copy };
  };

  before(async () => {
    machines = await makePracticeVms(shop, { vm1: "trixie", vm2: "trixie" });
    stack = await inlineStack("swarm", "test", work);
    await stack.up({ program });
    image = (await stack.outputs()).image?.value;
  });
  after(async () => {
    try {
      await stack?.destroy();
    } finally {
      await machines?.remove();
    }
  });

  const fetched = (address: string, port: number) =>
    run("curl", ["--noproxy", "*", "-fsS", "-m", "30", `http://${address}:${port}/`]);
  const answers = async (ask: () => Promise<string>): Promise<number> => {
    const names = new Set<string>();
    for (let request = 0; request < REQUESTS; request += 1) names.add((await ask()).trim());
    return names.size;
  };

  it("gives a service one virtual IP, and balances its connections over both tasks", async () => {
    const addresses = (text: string) => text.match(/^Address: *(\d+\.){3}\d+$/gm)?.length;
    assert.equal(addresses(await inside(1, "nslookup -type=a web")), 1);
    assert.equal(addresses(await inside(1, "nslookup -type=a tasks.web")), 2);
    const text = await inside(
      1,
      `for i in $(seq ${REQUESTS}); do wget -q -O - http://web:8000/; done`,
    );
    assert.equal(new Set(text.split("\n")).size, 2);
  });

  it("reaches every task through a published port on any node", async () => {
    for (const { address } of machines.hosts)
      assert.equal(await answers(() => fetched(address, WEB_PORT)), 2);
    assert.equal(
      await fetched(machine(1).address, SINGLE_PORT),
      await fetched(machine(0).address, SINGLE_PORT),
    );
  });

  it("sends an encrypted network's traffic between the hosts as ESP packets", async () => {
    const sent = async () => {
      const states = await atIndex(0, `ip -s xfrm state list dst ${machine(1).address}`);
      return [...states.matchAll(/(\d+)\(bytes\)/g)].reduce(
        (sum, [, bytes]) => sum + Number(bytes),
        0,
      );
    };
    await dockerRun(1, `-d --name target --network sealed ${image}`);
    const before = await sent();
    await inside(0, "ping -c 5 -w 60 target");
    assert.ok((await sent()) > before, "no packet went through ESP");
    await atIndex(1, "docker rm --force target");
  });

  it("a second preview shows no change", async () => {
    await unchanged({ stack }, { program });
  });

  describe("with a stranger on the machines' link", () => {
    const stranger = `${shop.name}-stranger`;
    const onManager = (script: string) => atIndex(0, script);
    const manager = {
      stranger,
      on: (_: string, script: string) => onManager(script),
      sshAddress: () => machine(0).address,
    };
    const reached = async () => {
      // Without this route, the replies would leave by the default route.
      const device = `$(ip -o address show to ${machine(0).address} | awk '{ print $2 }')`;
      await onManager(`ip route replace ${STRANGER} dev ${device}`);
      return {
        pings: await pingsFromStranger(manager, {
          host: "vm1",
          container: "on-plain",
          network: "plain",
        }),
        ports: await portsOpenToStranger(manager, "vm1", [22, 2377, 7946]),
      };
    };
    const runOnPlainOverlay = () => dockerRun(0, `-d --name on-plain --network plain ${image}`);

    before(async () => {
      await run("docker", ["run", "-d", "--name", stranger, "--network", shop.name, image]);
      await asStranger(
        manager,
        `ip address add ${STRANGER}/32 dev eth0
        ip route add ${machine(0).address} dev eth0 src ${STRANGER}`,
      );
      await onManager("docker network create --driver overlay --attachable --internal plain");
      await runOnPlainOverlay();
    });
    after(async () => {
      await run("docker", ["rm", "--force", stranger]);
      await onManager("docker rm --force on-plain");
      await eventually(() => onManager("docker network rm plain"), 120_000, PAUSE_MS);
    });

    it("lets the stranger reach the cluster's ports only without the guard", async () => {
      assert.deepEqual(await reached(), { pings: 0, ports: [22] });
      await onManager("iptables -F dockernet-guard");
      assert.deepEqual(await reached(), { pings: PINGS, ports: [22, 2377, 7946] });
    });

    it("has the guard and a working encrypted overlay again after a reboot", async () => {
      const bootId = "cat /proc/sys/kernel/random/boot_id";
      const formerBoot = await onManager(bootId);
      await onManager(
        "docker rm --force on-plain; systemd-run --quiet --on-active=1 systemctl reboot",
      );
      await eventually(
        async () => assert.notEqual(await onManager(bootId), formerBoot),
        REBOOT_MS,
        PAUSE_MS,
      );
      const fromOutside = () => fetched(machine(0).address, SINGLE_PORT);
      await eventually(fromOutside, REBOOT_MS, PAUSE_MS);
      // The service runs on the manager, so the worker's request crosses the encrypted overlay.
      // Debian's BusyBox crashes on `wget -T`, and `timeout` cannot end a container's first process.
      const fromWorker = () => inside(1, "timeout 20 wget -q -O - http://single:8000/ | cat");
      await eventually(
        async () => assert.equal(await fromWorker(), await fromOutside()),
        180_000,
        PAUSE_MS,
      );
      await runOnPlainOverlay();
      assert.deepEqual(await reached(), { pings: 0, ports: [22] });
      await unchanged({ stack }, { program });
    });
  });
});
