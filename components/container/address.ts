import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { connection } from "../lib/connection.ts";
import { type ContainerOutputs, recordedContainers } from "./recorded.ts";

const hasAddresses = (network: string): boolean => !/^(none|host|container:.*)$/.test(network);

/**
 * A container's IPv4 address on a network; empty if it has none. The provider reads nothing back after an update, in which a container
 * is started or connected again, so then the network is asked. A preview expects the address that it had before.
 */
export const addressOf = (container: docker.Container, network: pulumi.Input<string>): pulumi.Output<string> =>
  pulumi.all([container.id, container.networkDatas, network]).apply(async ([id, places = [], name]) => {
    const address = addressIn(places, name);
    if (address !== "" || !hasAddresses(name) || !connection()) return address;
    const { containers = [] } = await docker.getNetwork({ name }, { parent: container }).catch(noneIfGone);
    const found = containers.find(({ containerId }) => containerId === id)?.ipv4Address.replace(/\/.*/, "");
    if (found !== undefined || !pulumi.runtime.isDryRun()) return found ?? "";
    return addressIn((await recordedContainers()).find((each) => each.id === id)?.networkDatas ?? [], name);
  });

/** The engine lists the networks in any order, and the default one by another name. */
const addressIn = (places: ContainerOutputs["networkDatas"], name: string): string =>
  (places.find(({ networkName }) => networkName === name) ?? places[0])?.ipAddress ?? "";

function noneIfGone(error: Error): Partial<docker.GetNetworkResult> {
  // A preview goes on if the engine's host is off: the update may start it.
  if (pulumi.runtime.isDryRun() || /network \S+ not found|No such network/.test(error.message)) return {};
  throw error;
}
