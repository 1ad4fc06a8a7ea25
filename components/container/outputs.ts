import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import type { ContainerContext } from "./context.ts";

// The provider reads nothing back after it has started a container again, and knows nothing of
// repairs. Then the engine is asked.

/** A preview goes on if the engine's host is off: the update may start it. */
const settingsOf = async (
  { engine }: ContainerContext,
  id: string,
): Promise<InspectedContainer["NetworkSettings"] | undefined> =>
  (
    await engine
      ?.inspect(id)
      .catch((error) => (pulumi.runtime.isDryRun() ? undefined : Promise.reject(error)))
  )?.NetworkSettings;

/**
 * A container's IPv4 address on a network; empty if it has none. For a stopped one, a preview
 * expects the address that it had.
 */
export const addressOf = (
  context: ContainerContext,
  container: docker.Container,
  network: pulumi.Input<string>,
): pulumi.Output<string> =>
  pulumi.all([container.id, container.networkDatas, network]).apply(async ([id, places, name]) => {
    // The engine lists the networks in any order, and the default one by another name.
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
 * The host's port for each published port. Those that the engine chooses change with every start.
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
