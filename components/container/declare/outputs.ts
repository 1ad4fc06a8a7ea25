import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { refusal } from "../../internal/pulumi/sdk.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import type { ContainerContext } from "./context.ts";

// Computes a container's address and host ports. The Docker provider does not reread these values
// after it restarts a container, and does not notice when dockernet reconnects or restarts the
// container with docker commands. In those cases the values are read from the engine.

/**
 * Reads a container's network settings from the engine. In a preview an error gives undefined,
 * because the engine's host may be off until the update starts that host.
 */
const settingsOf = async (
  { engine, component }: ContainerContext,
  id: string,
): Promise<InspectedContainer["NetworkSettings"] | undefined> => {
  const found = await engine?.inspect(id).catch((error: Error) => {
    if (pulumi.runtime.isDryRun()) return undefined;
    throw refusal(`cannot read the container's addresses and ports: ${error.message}`, component);
  });
  return found?.NetworkSettings;
};

/**
 * Returns a container's IPv4 address on a network, or an empty string if the container has no
 * address. For a stopped container, a preview assumes the address that is recorded in the Pulumi
 * state.
 */
export const addressOf = (
  context: ContainerContext,
  container: docker.Container,
  network: pulumi.Input<string>,
): pulumi.Output<string> =>
  pulumi.all([container.id, container.networkDatas, network]).apply(async ([id, places, name]) => {
    // Find the network by name, because the engine lists networks in any order. Fall back to the
    // first entry, because the engine lists the default network under a different name.
    const addressIn = (all: typeof places | undefined) =>
      (all?.find(({ networkName }) => networkName === name) ?? all?.[0])?.ipAddress ?? "";
    const recorded = addressIn(places);
    if ((recorded && !context.isRepaired) || /^(none|host|container:.*)$/.test(name))
      return recorded;
    const found = (await settingsOf(context, id))?.Networks?.[name]?.IPAddress;
    return (
      found || recorded || (pulumi.runtime.isDryRun() ? addressIn(context.old?.networkDatas) : "")
    );
  });

/**
 * Returns the host port of each published port. Host ports that the engine chooses change with
 * every start of the container, so those ports are read from the engine.
 */
export const hostPortsOf = (
  context: ContainerContext,
  container: docker.Container,
): pulumi.Output<Record<string, number>> =>
  pulumi
    .all([container.id, container.ports, context.inputs.ports])
    .apply(async ([id, recorded, wanted = []]) => {
      const known = (recorded?.length ? recorded : wanted).map(
        ({ internal, protocol, external }) => [`${internal}/${protocol}`, external],
      );
      const chosen = wanted.every(({ external }) => external)
        ? undefined
        : (await settingsOf(context, id))?.Ports;
      const found = Object.entries(chosen ?? {}).map(([port, to]) => [
        port,
        Number(to?.[0]?.HostPort),
      ]);
      return Object.fromEntries([...known, ...found].filter(([, port]) => port)) as Record<
        string,
        number
      >;
    });
