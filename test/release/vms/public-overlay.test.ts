import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import {
  ImageCopy,
  ServiceImage,
  type SshHost,
  SwarmCluster,
  SwarmNetwork,
} from "../../../components/index.ts";
import { EMULATED_SLOWNESS } from "../../../components/practice/vm/defaults.ts";
import { runOverSsh } from "../../../lab/hosts/overSsh.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { makePracticeVms, type PracticeVms } from "../../support/hosts/practiceVms.ts";
import { publicAddress } from "../../support/hosts/publicSide.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

const SETTING = "dockernet:acceptClearTraffic";

describe("an overlay between public addresses, on two virtual machines whose kernels have ESP", function () {
  this.timeout(1_800_000);
  this.bail(true);
  const shop = workshop("vp");
  const { keyFile } = shop;
  let machines: PracticeVms;
  let stack: TestStack;
  let image: string;

  function on(index: number, script: string): Promise<string> {
    const { address, hostKey } = machines.hosts[index] ?? assert.fail();
    const access = { address, hostKey, port: 22, user: "lab", keyFile, sudo: true };
    return runOverSsh(access, script, { timeoutMs: 180_000 });
  }

  const declaring = (encrypted?: true): { program: PulumiFn } => ({
    program: async () => {
      const tiny = new ServiceImage("tiny", { source: imageSource("tiny", "debian") }).imageId;
      const privateKey = readFileSync(keyFile, "utf8");
      const entries = machines.hosts.map(({ name, address, hostKey }, index) => {
        const connection = { host: address, user: "lab", hostKey, privateKey };
        const login = { kind: "ssh", name, connection, keyFile, sudo: true } as const;
        const privateAddress = publicAddress(index + 11);
        const host: SshHost = { ...login, privateAddress, slowness: EMULATED_SLOWNESS };
        return [name, host] as const;
      });
      const copies = entries.map(([name, host]) => new ImageCopy(name, { image: tiny, host }));
      const cluster = new SwarmCluster("swarm", { hosts: Object.fromEntries(entries) });
      new SwarmNetwork("wide", { networkName: "wide", cluster, encrypted });
      return { image: copies[0]?.imageId };
    },
  });

  /** Pings across the overlay, and says how the packets leave the first machine. */
  async function trafficOnWire(): Promise<{ isReadable: boolean; isEsp: boolean }> {
    const toPeer = `POSTROUTING -d ${publicAddress(12)}`;
    await on(
      0,
      `iptables -t mangle -F POSTROUTING
      iptables -t mangle -A ${toPeer} -p udp --dport 4789 -m policy --dir out --pol none
      iptables -t mangle -A ${toPeer} -p esp`,
    );
    const start = `docker rm -f target; docker run -d --name target --network wide ${image}`;
    await eventually(() => on(1, start), 300_000, 5_000);
    const ping = `docker run --rm --network wide ${image} ping -c 3 -w 60 target`;
    await eventually(() => on(0, ping), 300_000, 5_000);
    await on(1, "docker rm --force target");
    const rules = await on(0, "iptables -t mangle -v -S POSTROUTING");
    const [clear = 0, esp = 0] = [...rules.matchAll(/^-A .* -c (\d+)/gm)].map(([, n]) => Number(n));
    return { isReadable: clear > 0, isEsp: esp > 0 };
  }

  before(async () => {
    machines = await makePracticeVms(shop, { vm1: "trixie", vm2: "trixie" });
    for (const [index, { address }] of machines.hosts.entries()) {
      const device = `$(ip -o address show to ${address} | awk '{ print $2 }')`;
      await on(index, `ip address add ${publicAddress(index + 11)}/24 dev ${device}`);
    }
    stack = await inlineStack("swarm", "test", shop.work);
  });
  after(async () => {
    try {
      await stack?.destroy();
    } finally {
      await machines?.remove();
    }
  });

  it("is encrypted by default", async () => {
    await stack.up(declaring());
    image = (await stack.outputs()).image?.value;
    assert.deepEqual(await trafficOnWire(), { isReadable: false, isEsp: true });
    await unchanged({ stack }, declaring());
  });

  it("is readable once the stack accepts clear traffic", async () => {
    await stack.setConfig(SETTING, { value: "true" });
    await stack.up(declaring());
    assert.deepEqual(await trafficOnWire(), { isReadable: true, isEsp: false });
  });

  it("is refused without that setting, until the program encrypts the overlay", async () => {
    await stack.removeConfig(SETTING);
    await assert.rejects(stack.preview(declaring()), naming(publicAddress(11), SETTING));
    await stack.up(declaring(true));
    assert.deepEqual(await trafficOnWire(), { isReadable: false, isEsp: true });
  });
});
