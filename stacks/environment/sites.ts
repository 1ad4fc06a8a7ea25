import type * as pulumi from "@pulumi/pulumi";
import { engineTurnKey, previousAt } from "../../components/lib/pulumi/turns.ts";
import type { RemoteEngine } from "../../components/RemoteEngine.ts";
import { MACHINE_LABEL, machineOf, publishAddressOn } from "../settings/placement.ts";
import type { Config } from "../settings/resolved.ts";
import type { Ground, LabHost, Site } from "./ground.ts";
import { remoteEngine } from "./labHosts.ts";

export const localSite = ({ publishAddress }: Config, { image, reservation }: Ground): Site => ({
  on: undefined,
  host: { kind: "local" },
  publishAddress,
  labels: {},
  image,
  engine: () => ({ dependsOn: reservation }),
});

/**
 * A host as a site; `installed` is known once it has an engine. Its provider is not that of the overlay's containers, whose address depends on
 * their network: a new network must not take a volume with it.
 */
export function remoteSite(config: Config, ground: Ground, host: LabHost, installed: pulumi.Input<unknown>): Site {
  let engine: RemoteEngine | undefined;
  return {
    on: host.name,
    host: host.ssh,
    publishAddress: publishAddressOn(config, host.name),
    labels: { [MACHINE_LABEL]: machineOf(config, host.name) },
    image: (service) => ground.imageOn(service, host),
    engine: () => {
      engine ??= remoteEngine(host, installed, { dependsOn: previousAt(engineTurnKey(host.ssh)) });
      return { ...engine.options, dependsOn: ground.reservation };
    },
  };
}
