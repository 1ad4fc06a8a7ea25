import { getStack } from "@pulumi/pulumi";
import { BridgeNetwork, PracticeNode, type SshHost, SshKey } from "../../components/index.ts";
import { labImage } from "./images.ts";

interface ExampleHost {
  readonly name: string;
  readonly address: string;
  readonly host: SshHost;
}

/**
 * Creates two practice nodes on one LAN, whose subnet is a /24. `system` selects their image: `node`
 * has Docker 20.10, and `node13` has Docker 26.1.
 */
export function twoHosts(
  subnet: string,
  system: "node" | "node13" = "node",
): readonly [ExampleHost, ExampleHost] {
  const prefix = `example-${getStack()}`;
  const { networkName: network } = new BridgeNetwork("lan", { networkName: prefix, subnet });
  const userKey = new SshKey("key", { file: `.keys/${getStack()}` });
  const image = labImage(system);
  const node = (number: number): ExampleHost => {
    const name = `node${number}`;
    const address = subnet.replace("0/24", `${10 + number}`);
    const { host } = new PracticeNode(name, {
      containerName: `${prefix}${number}`,
      image,
      network,
      address,
      userKey,
    });
    return { name, address, host };
  };
  return [node(1), node(2)];
}
