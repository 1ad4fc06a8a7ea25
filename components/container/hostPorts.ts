import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { connection } from "../lib/connection.ts";
import { engineOf } from "./engine.ts";

/**
 * The host's port for each published port of a container. Once a refresh has seen the container stopped, the state has no ports, so
 * then the engine is asked for those that it chooses.
 */
export const hostPortsOf = (
  container: docker.Container,
  inputs: docker.ContainerArgs,
): pulumi.Output<Record<string, number>> =>
  pulumi.all([container.id, container.ports, inputs.ports]).apply(async ([id, recorded, wanted = []]) => {
    const known = recorded?.length ? recorded : wanted;
    if (known.every(({ external }) => external)) {
      return Object.fromEntries(
        known.map(({ internal, protocol, external = 0 }) => [`${internal}/${protocol}`, external]),
      );
    }
    const engine = connection() && (await engineOf(container));
    const found = await engine?.inspect(id).catch((error: Error) => {
      void pulumi.log.warn(
        `hostPorts is empty, because the ports that the engine assigned cannot be read: ${error.message}`,
        container,
      );
    });
    const published = Object.entries(found?.NetworkSettings.Ports ?? {});
    return Object.fromEntries(published.flatMap(([port, to]) => (to?.[0] ? [[port, Number(to[0].HostPort)]] : [])));
  });
