import { posix } from "node:path";
import { mayHoldData } from "../../host/data/stores.ts";
import { COMPOSE_SERVICE } from "../../internal/util/dockerNames.ts";
import { isStopped, portsHeldBy } from "../../internal/util/hostPorts.ts";
import type { InspectedContainer, InspectedNetwork } from "../../internal/util/inspected.ts";
import { collide, isData } from "../plan/holdings.ts";
import { hostSuffix } from "../plan/resourceNames.ts";
import type { Asset, Holding } from "../plan/types.ts";
import type { RuleInput } from "./types.ts";

// Describes what is on an engine now in the terms of the plan, so that the two can be compared.

export function assetsOfContainer(container: InspectedContainer): Asset[] {
  const { Name, Mounts, HostConfig, NetworkSettings } = container;
  const assets: Asset[] = [{ kind: "container name", value: Name.slice(1) }];
  for (const { Type, Name: volume = "", Source, Destination: target, RW } of Mounts) {
    if (RW && Type === "volume") assets.push({ kind: "volume", value: volume, target });
    if (RW && Type === "bind" && mayHoldData(Source))
      assets.push({ kind: "folder", value: Source, target });
  }
  if (isStopped(container) || HostConfig.NetworkMode === "host") return assets;
  for (const { address, port, protocol } of portsHeldBy(container))
    assets.push({ kind: "host port", value: `${port}/${protocol}`, scope: address });
  for (const [network, endpoint] of Object.entries(NetworkSettings.Networks ?? {})) {
    for (const value of [endpoint.IPAddress, endpoint.GlobalIPv6Address]) {
      if (value) assets.push({ kind: "address", value, scope: network });
    }
  }
  return assets;
}

export const assetsOfNetwork = ({ Name, IPAM }: InspectedNetwork): Asset[] => [
  { kind: "network name", value: Name },
  ...(IPAM.Config ?? [])
    .filter(({ Subnet }) => Subnet)
    .map(({ Subnet }): Asset => ({ kind: "subnet", value: Subnet })),
];

export const serviceLabelOf = ({ Config }: InspectedContainer): string =>
  Config.Labels?.[COMPOSE_SERVICE] ?? "";

export const ownContainers = ({ facts, history }: RuleInput): InspectedContainer[] =>
  (facts?.containers ?? []).filter(({ Id }) => history.objects.get(Id)?.isOwn);

/** Makes a host path of the plan absolute. Until the host has been asked, assumes a root login. */
export const absoluteHostPath = ({ facts, plan }: RuleInput, path: string): string =>
  posix.resolve(
    facts?.files?.managedFolder ?? `/var/lib/dockernet/compose/${plan.project.model.name}/files`,
    path,
  );

const withAbsoluteFolders = (context: RuleInput, holdings: readonly Holding[]): Holding[] =>
  holdings.map((each) =>
    each.kind === "folder" ? { ...each, value: absoluteHostPath(context, each.value) } : each,
  );

export const plannedHoldings = (context: RuleInput): Holding[] =>
  withAbsoluteFolders(context, context.site.holdings);

export const recordedSiteHoldings = ({ history, site }: RuleInput): readonly Holding[] =>
  history.record?.sites.find(({ machine }) => machine === site.machine)?.holdings ?? [];

export const recordedHoldings = (context: RuleInput): Holding[] =>
  withAbsoluteFolders(context, recordedSiteHoldings(context));

export interface CurrentHolding extends Holding {
  /** True if the holder's container is stopped. */
  readonly isStopped?: boolean;
}

/**
 * Returns what the project's own containers and networks hold now. The engine's answer beats the
 * record, which does not know how far a failed update has got.
 */
export function currentHoldings(context: RuleInput): CurrentHolding[] {
  const { facts, history, site } = context;
  if (!facts) return [...recordedHoldings(context), ...overlayAddressesElsewhere(context)];
  const ofContainers = ownContainers(context).flatMap((container) =>
    assetsOfContainer(container).map((asset) => ({
      ...asset,
      holder: serviceLabelOf(container),
      resource: history.objects.get(container.Id)?.resource ?? "",
      isStopped: isStopped(container),
    })),
  );
  const ofBridges = facts.networks.flatMap((network) => {
    const { resource = "", isOwn } = history.objects.get(network.Id) ?? {};
    if (!isOwn) return [];
    const holder = resource.slice(0, resource.length - hostSuffix(site.host).length);
    return assetsOfNetwork(network).map((asset) => ({ ...asset, holder, resource }));
  });
  // A swarm worker does not list every overlay, so overlays are taken from the record.
  const ofOverlays = recordedHoldings(context).filter(({ isOverlay }) => isOverlay);
  return [...ofContainers, ...ofBridges, ...ofOverlays, ...overlayAddressesElsewhere(context)];
}

/** A fixed address on an overlay is taken on all hosts. */
function overlayAddressesElsewhere({ history, site }: RuleInput): Holding[] {
  const overlays = site.networks.filter(({ driver }) => driver === "overlay");
  return (history.record?.sites ?? [])
    .filter(({ machine }) => machine !== site.machine)
    .flatMap(({ holdings }) => holdings)
    .filter(({ kind, scope }) => kind === "address" && overlays.some(({ name }) => name === scope));
}

/** The replicas of a service hold their data together, and everything else each for itself. */
export const hasSameHolder = (one: Holding, other: Holding): boolean =>
  isData(one) ? one.holder === other.holder : one.resource === other.resource;

/** Returns the planned holdings that their holders do not have yet. */
export function newHoldings(context: RuleInput): Holding[] {
  const current = currentHoldings(context);
  const isHeld = (planned: Holding) =>
    current.some(
      (held) =>
        held.value === planned.value &&
        held.scope === planned.scope &&
        collide(held, planned) &&
        hasSameHolder(held, planned),
    );
  return plannedHoldings(context).filter((planned) => !isHeld(planned));
}
