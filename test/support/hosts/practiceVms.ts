import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { SshKey } from "../../../components/host/SshKey.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { PracticeVm } from "../../../components/practice/PracticeVm.ts";
import { VmDisk } from "../../../components/practice/VmDisk.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { imagesFrom } from "../images/origin.ts";
import { inlineStack } from "../stacks/inlineStack.ts";
import type { Workshop } from "../workshop.ts";

/**
 * For each Debian release that a practice VM can run: the practice node image, and the VM image
 * that is built on top of the node image.
 */
const IMAGES = { bookworm: ["node", "vm"], trixie: ["node13", "vm13"] } as const;
type Release = keyof typeof IMAGES;

/** A virtual machine that stands in for a host that a user provides. */
export interface PracticeVmHost {
  readonly name: string;
  readonly address: string;
  readonly hostKey: string;
  readonly engineVersion: string;
}

/** Virtual machines on which no lab is deployed yet. A separate Pulumi stack creates the VMs. */
export interface PracticeVms {
  readonly hosts: readonly PracticeVmHost[];
  readonly remove: () => Promise<void>;
}

/**
 * Creates virtual machines that stand in for a user's hosts. `releases` maps each hostname to a
 * Debian release. `name` must not exceed 13 bytes, because the names of the tap interfaces are
 * derived from `name`.
 */
export async function makePracticeVms(
  { name, subnet, work, keyFile }: Workshop,
  releases: Readonly<Record<string, Release>>,
): Promise<PracticeVms> {
  const origin = imagesFrom();
  const names = Object.keys(releases);
  const program: PulumiFn = async () => {
    const network = new BridgeNetwork("lan", {
      networkName: name,
      subnet,
      labels: { "dockernet.test": name },
    });
    const userKey = new SshKey("user-key", { file: keyFile });
    const disks = new Map(
      [...new Set(Object.values(releases))].map((release) => {
        const [node, vm] = IMAGES[release];
        const below = new ServiceImage(node, { source: imageSource(node, origin) });
        const { imageId: image } = new ServiceImage(
          vm,
          { source: imageSource(vm, origin) },
          { dependsOn: below },
        );
        return [release, new VmDisk(`disk-${release}`, { image })] as const;
      }),
    );
    const machines = Object.entries(releases).map(([hostname, release], index) => {
      const { folder: disk = "", acceleration = "tcg" } = disks.get(release) ?? {};
      return new PracticeVm(hostname, {
        vmName: `${name}-${index + 1}`,
        hostname,
        disk,
        acceleration,
        network: network.networkName,
        tapName: `${name}-${index + 1}`,
        address: hostAddress(subnet, index + 11),
        userKey,
        owner: `hosts/${name}`,
      });
    });
    return Object.fromEntries(
      machines.map(({ host, engineVersion }, index) => [
        names[index],
        { hostKey: host.connection.hostKey, engineVersion },
      ]),
    );
  };
  const stack = await inlineStack("hosts", name, work);
  const remove = async () => void (await stack.destroy());
  await stack.up({ program }).catch(async (error) => {
    await remove();
    throw error;
  });
  const outputs = await stack.outputs();
  const hosts = names.map((each, index) => ({
    name: each,
    address: hostAddress(subnet, index + 11),
    ...outputs[each]?.value,
  }));
  return { hosts, remove };
}
