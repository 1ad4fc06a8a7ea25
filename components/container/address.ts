import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";

/** Networks on which a container has no address. */
const WITHOUT_ADDRESS = ["none", "host"];

/**
 * A container's IPv4 address on a network; empty if it has none. The provider reads nothing back after it has started a stopped
 * container, so then the network is asked.
 */
export const addressOf = (container: docker.Container, network: pulumi.Input<string>): pulumi.Output<string> =>
  pulumi.all([container.id, container.networkDatas, network]).apply(async ([id, places = [], name]) => {
    // The engine lists the networks in any order, and the default one by another name.
    const place = places.find(({ networkName }) => networkName === name) ?? places[0];
    if (place?.ipAddress !== "" || WITHOUT_ADDRESS.includes(name)) return place?.ipAddress ?? "";
    const { containers = [] } = await docker.getNetwork({ name }, { parent: container }).catch(noneIfGone);
    return containers.find(({ containerId }) => containerId === id)?.ipv4Address.replace(/\/.*/, "") ?? "";
  });

function noneIfGone(error: Error): Partial<docker.GetNetworkResult> {
  if (/network \S+ not found|No such network/.test(error.message)) return {};
  throw error;
}
