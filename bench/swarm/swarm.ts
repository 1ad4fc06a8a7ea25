import { readFileSync } from "node:fs";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { ImageCopy } from "../../components/image/ImageCopy.ts";
import { ServiceImage } from "../../components/image/ServiceImage.ts";
import { SwarmCluster } from "../../components/swarm/SwarmCluster.ts";
import { SwarmNetwork } from "../../components/swarm/SwarmNetwork.ts";
import { type ImageOrigin, imageSource } from "../../stacks/environment/images.ts";
import { inlineStack } from "../../test/support/stacks/inlineStack.ts";
import type { Nodes } from "../nodes.ts";

/**
 * The details that a benchmarked tool needs to deploy to the swarm, including SSH access to one
 * manager.
 */
export interface Swarm {
  readonly address: string;
  readonly hostKey: string;
  readonly keyFile: string;
  readonly clusterId: string;
  readonly network: string;
  /** The id of the image that the swarm services run. Every swarm node already has the image. */
  readonly image: string;
}

/**
 * The subnet of the benchmark's overlay network. A /22 has enough addresses for 1000 swarm tasks.
 */
const SUBNET = "10.10.0.0/22";

/**
 * Joins the practice nodes into a swarm, creates an overlay network and copies the test image to
 * every node. The swarm needs no cleanup, because removing the practice nodes removes the swarm.
 */
export async function makeSwarm(
  work: string,
  { addresses, hostKeys, keyFile }: Nodes,
  managers: number,
): Promise<Swarm> {
  const program: PulumiFn = async () => {
    const privateKey = readFileSync(keyFile, "utf8");
    const hosts = addresses.map((host, index) => {
      const connection = { host, user: "root", hostKey: hostKeys[index] ?? "", privateKey };
      return { kind: "ssh", name: `node${index + 1}`, keyFile, connection } as const;
    });
    const [first] = hosts;
    if (!first) throw new Error("expected at least one node");
    const tiny = new ServiceImage("tiny", {
      source: imageSource("tiny", process.env.DOCKERNET_IMAGES as ImageOrigin),
    });
    const copies = hosts.map(
      (host) => new ImageCopy(`tiny-${host.name}`, { image: tiny.imageId, host }),
    );
    const { clusterId } = new SwarmCluster("swarm", {
      nodes: hosts.map((host, index) => ({
        nodeName: host.name,
        address: host.connection.host,
        role: index < managers ? "manager" : "worker",
        host,
      })),
    });
    const network = new SwarmNetwork("bench", {
      networkName: "bench",
      subnet: SUBNET,
      manager: first,
      clusterId,
    });
    return { clusterId, network: network.networkName, image: copies[0]?.imageId };
  };
  const stack = await inlineStack("bench-nodes", "swarm", work);
  await stack.up({ program });
  const { clusterId, network, image } = await stack.outputs();
  return {
    address: addresses[0] ?? "",
    hostKey: hostKeys[0] ?? "",
    keyFile,
    clusterId: clusterId?.value,
    network: network?.value,
    image: image?.value,
  };
}
