import { posix } from "node:path";
import { Address6 } from "ip-address";
import { networkOf, overlap } from "../../internal/util/cidr.ts";
import { addressesCollide } from "../../internal/util/hostPorts.ts";
import { ipv6AddressOf } from "../model/endpoints.ts";
import { activePoolsOf, canonicalAddress } from "../model/subnets.ts";
import type { ComposeModel } from "../model/types.ts";
import { storesOverlap } from "./stores.ts";
import type { Asset, Holding, PlannedNetwork, PlannedService, StoreId } from "./types.ts";

/** Lists what the services and networks of one engine hold there. */
export const holdingsOf = (
  model: ComposeModel,
  services: readonly PlannedService[],
  networks: readonly PlannedNetwork[],
): Holding[] => [
  ...services.flatMap((service) => serviceHoldings(model, service, networks)),
  ...networks.flatMap(networkHoldings),
];

function serviceHoldings(
  model: ComposeModel,
  { name: holder, declared, site, life, containers, ports, stores }: PlannedService,
  networks: readonly PlannedNetwork[],
): Holding[] {
  const holdings = containers.map(
    ({ name, resource }): Holding => ({ kind: "container name", value: name, holder, resource }),
  );
  const hold = (asset: Omit<Holding, "holder" | "resource">) =>
    holdings.push({ ...asset, holder, resource: containers[0]?.resource ?? holder });

  for (const { kind, value, target, readOnly, isExternal } of stores) {
    if (!readOnly) hold({ kind, value, target: posix.resolve(target), isExternal });
  }
  // A job has given up its ports and addresses by the time that its dependents start.
  if (life.kind === "job") return holdings;
  for (const { address = site.publishAddress, hostPort, protocol } of ports) {
    if (hostPort > 0) hold({ kind: "host port", value: `${hostPort}/${protocol}`, scope: address });
  }
  for (const { key, name } of networks) {
    const addresses = [declared.networks?.[key]?.ipv4_address, ipv6AddressOf(model, declared, key)];
    for (const address of addresses) {
      if (address) hold({ kind: "address", value: canonicalAddress(address), scope: name });
    }
  }
  return holdings;
}

function networkHoldings({ key, name, resource, driver, declared }: PlannedNetwork): Holding[] {
  if (driver === "external") return [];
  const common = { holder: key, resource, isOverlay: driver === "overlay" };
  const holdings: Holding[] = [{ kind: "network name", value: name, ...common }];
  for (const { subnet: value } of activePoolsOf(declared)) {
    if (value !== undefined) holdings.push({ kind: "subnet", value, ...common });
  }
  return holdings;
}

/** True for the assets that the services of one Compose file may share. */
export const isData = <T extends Asset>(asset: T): asset is T & StoreId =>
  asset.kind === "volume" || asset.kind === "folder";

const isOfNetwork = ({ kind }: Asset): boolean => kind === "network name" || kind === "subnet";

/** Returns the path of a holder's key in the Compose file, such as `services.web`. */
export const keyOf = (holding: Holding): string =>
  `${isOfNetwork(holding) ? "networks" : "services"}.${holding.holder}`;

export const describeAsset = ({ kind, value }: Asset): string => `the ${kind} ${value}`;

/** True if two assets on one engine are the same, wholly or in part. */
export function collide(one: Asset, other: Asset): boolean {
  if (one.kind !== other.kind) return false;
  if (isData(one) && isData(other)) return storesOverlap(one, other);
  if (one.kind === "subnet") return subnetsOverlap(one.value, other.value);
  if (one.value !== other.value) return false;
  return one.kind === "host port"
    ? addressesCollide(one.scope, other.scope)
    : one.scope === other.scope;
}

function subnetsOverlap(one: string, other: string): boolean {
  if (one.includes(":") !== other.includes(":")) return false;
  // An engine may report a subnet with host bits, such as 10.0.0.1/24.
  if (!one.includes(":")) return overlap(networkOf(one), networkOf(other));
  const first = new Address6(one);
  const second = new Address6(other);
  return first.isInSubnet(second) || second.isInSubnet(first);
}

/**
 * Returns a problem for each asset that the Compose file gives to two holders. The engine would
 * refuse the second holder only after Pulumi has deleted that holder's old container.
 */
export function duplicateProblems(holdings: readonly Holding[]): string[] {
  const exclusive = holdings.filter((holding) => !isData(holding));
  return exclusive.flatMap((holding) => {
    const first = exclusive.find((other) => collide(holding, other));
    if (!first || first.resource === holding.resource) return [];
    return (
      `${keyOf(holding)}: ${describeAsset(holding)} is also used by ${keyOf(first)}. ` +
      `Choose another ${holding.kind}`
    );
  });
}
