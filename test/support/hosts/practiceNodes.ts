import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { SshKey } from "../../../components/host/SshKey.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { PracticeNode } from "../../../components/practice/PracticeNode.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { imagesFrom } from "../images/origin.ts";
import { inlineStack } from "../stacks/inlineStack.ts";
import { scratchFolder, type Workshop } from "../workshop.ts";

export interface PracticeNodesArgs {
  /** The hostnames of the practice nodes to create. */
  readonly names: readonly string[];
  /** @default 60 */
  readonly readyTimeoutSec?: number;
  /** The nodes' image: "node" is Debian 12, and "node13" is Debian 13. @default "node" */
  readonly image?: "node" | "node13";
}

/** Practice nodes on which no lab is deployed yet. A separate Pulumi stack creates the nodes. */
export interface PracticeNodes {
  readonly addresses: readonly string[];
  readonly hostKeys: readonly string[];
  /** Runs a shell script on every node as root, and returns each node's output. */
  readonly onEach: (script: string) => Promise<string[]>;
  readonly remove: () => Promise<void>;
}

/**
 * Creates practice nodes that stand in for a user's hosts. The nodes' containers are named
 * `NAME-1`, `NAME-2` and so on, where NAME is the workshop's name.
 */
export async function makePracticeNodes(
  { name, subnet, keyFile }: Workshop,
  args: PracticeNodesArgs,
): Promise<PracticeNodes> {
  const { names, readyTimeoutSec, image: service = "node" } = args;
  const addresses = names.map((_, index) => hostAddress(subnet, index + 11));
  const program: PulumiFn = async () => {
    const labels = { "dockernet.test": name };
    const lan = new BridgeNetwork("lan", { networkName: name, subnet, labels });
    const origin = imagesFrom();
    const image = new ServiceImage("node", { source: imageSource(service, origin) }).imageId;
    const userKey = new SshKey("user-key", { file: keyFile });
    const nodes: PracticeNode[] = [];
    for (const [index, hostname] of names.entries()) {
      const node = new PracticeNode(
        hostname,
        {
          image,
          network: lan.networkName,
          userKey,
          labels,
          containerName: containerOf(name, index + 1),
          hostname,
          address: addresses[index] ?? "",
          volumeName: containerOf(name, index + 1),
          ...(readyTimeoutSec !== undefined && { readyTimeoutSec }),
        },
        { dependsOn: nodes.at(-1) },
      );
      nodes.push(node);
    }
    return Object.fromEntries(
      nodes.map(({ host }, index) => [names[index], host.connection.hostKey]),
    );
  };
  const stack = await inlineStack("hosts", "hosts", scratchFolder());
  await stack.up({ program }).catch(async (error) => {
    await stack.destroy();
    throw error;
  });
  const outputs = await stack.outputs();
  return {
    addresses,
    hostKeys: names.map((each) => outputs[each]?.value),
    onEach: (script) =>
      Promise.all(
        names.map((_, index) =>
          run("docker", ["exec", containerOf(name, index + 1), "sh", "-c", script]),
        ),
      ),
    remove: async () => void (await stack.destroy()),
  };
}

export const containerOf = (name: string, node: number): string => `${name}-${node}`;
