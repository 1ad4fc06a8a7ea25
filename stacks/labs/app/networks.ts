import type { ComposeModel, Network } from "../../../components/compose/model.ts";
import { placesByNetwork } from "../../../components/compose/sites.ts";
import { LOCAL } from "../../settings/fields.ts";
import type { HostName } from "../../topology/parts.ts";
import type { LabSettings } from "../index.ts";

export type AppSettings = LabSettings["app"];

/** Returns the name of the host that runs a Compose service, or undefined for the workstation. */
export function hostOfService({ host, placement }: AppSettings, service: string): HostName {
  const name = Object.hasOwn(placement, service) ? placement[service] : host;
  return name === LOCAL ? undefined : name;
}

/**
 * Returns the name that a Compose network has as an overlay. The name must differ from the bridge
 * network's name, because when a bridge network becomes an overlay, Pulumi creates the overlay
 * before it deletes the bridge.
 */
export const overlayName = ({ name }: Network): string => `${name}-overlay`;

/**
 * A Compose network that at least one service uses, with the hosts on which the network is needed.
 */
export interface PlacedNetwork {
  readonly key: string;
  readonly declared: Network;
  /** The network's actual name on the Docker engines. */
  readonly name: string;
  readonly driver: "bridge" | "overlay" | "external";
  readonly hosts: readonly HostName[];
}

export function placedNetworks(model: ComposeModel, settings: AppSettings): PlacedNetwork[] {
  const places = placesByNetwork(model, (service) => hostOfService(settings, service));
  return [...places].map(([key, hosts]) => {
    const declared = model.networks?.[key] ?? { name: key };
    if (declared.external) return { key, declared, hosts, name: declared.name, driver: "external" };
    if (hosts.length > 1)
      return { key, declared, hosts, name: overlayName(declared), driver: "overlay" };
    return { key, declared, hosts, name: declared.name, driver: "bridge" };
  });
}
