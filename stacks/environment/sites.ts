import type * as pulumi from "@pulumi/pulumi";
import type { Host } from "../../components/host-script/HostScript.ts";
import { engineOf, previousAt } from "../../components/lib/pulumi/turns.ts";
import type { RemoteEngine } from "../../components/RemoteEngine.ts";
import type { Config } from "../settings/config.ts";
import { MACHINE_LABEL, machineOf, publishAddressOn } from "../settings/placement.ts";
import type { On } from "../topology/parts.ts";
import type { ServiceName } from "./images.ts";
import type { Ground } from "./lab.ts";
import { type LabHost, remoteEngine } from "./labHosts.ts";

/** Where a single-host lab runs. */
export interface Site {
  readonly on: On;
  /** For its scripts. */
  readonly host: Host;
  readonly publishAddress: string;
  /** Labels of what is on its engine. */
  readonly labels: Readonly<Record<string, string>>;
  /** The id of a service's image there. */
  readonly image: (service: ServiceName) => pulumi.Output<string>;
  /** Options for what is on its engine. Only a call needs an engine there. */
  readonly engine: () => Partial<RemoteEngine["options"]> & { readonly dependsOn: pulumi.Resource[] };
}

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
      engine ??= remoteEngine(host, installed, { dependsOn: previousAt(engineOf(host.ssh)) });
      return { ...engine.options, dependsOn: ground.reservation };
    },
  };
}
