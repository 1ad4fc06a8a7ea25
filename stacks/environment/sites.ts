import type * as pulumi from "@pulumi/pulumi";
import { engineChainKey, lastInChain } from "../../components/host/index.ts";
import type { RemoteEngine } from "../../components/index.ts";
import { MACHINE_LABEL } from "../../components/internal/index.ts";
import { machineOf, publishAddressOn } from "../settings/placement.ts";
import type { Config } from "../settings/resolved.ts";
import type { LabDependencies, LabHost, Site } from "./labDependencies.ts";
import { remoteEngine } from "./labHosts.ts";

export const localSite = (
  { publishAddress }: Config,
  { image, reservation }: LabDependencies,
): Site => ({
  on: undefined,
  host: { kind: "local" },
  publishAddress,
  labels: {},
  image,
  engine: () => ({ dependsOn: reservation }),
});

/**
 * Returns the `Site` (the host and Docker engine on which a single-host lab runs) for a remote
 * host. `installed` resolves once Docker is installed on the host.
 *
 * The site does not share the Docker provider of the host's overlay containers. That provider's
 * address depends on the overlay network, so with a shared provider, replacing the network would
 * also replace the volumes of the single-host labs.
 */
export function remoteSite(
  config: Config,
  dependencies: LabDependencies,
  host: LabHost,
  installed: pulumi.Input<unknown>,
): Site {
  let engine: RemoteEngine | undefined;
  const connect = (): RemoteEngine => {
    engine ??= remoteEngine(host, installed, { dependsOn: lastInChain(engineChainKey(host.ssh)) });
    return engine;
  };
  return {
    on: host.name,
    host: host.ssh,
    publishAddress: publishAddressOn(config, host.name),
    labels: { [MACHINE_LABEL]: machineOf(config, host.name) },
    image: (service) => dependencies.imageOn(service, host),
    remoteEngine: connect,
    engine: () => ({ ...connect().options, dependsOn: dependencies.reservation }),
  };
}
