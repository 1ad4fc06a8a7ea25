import type { Container } from "../../hosts/containers.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { hostsToSearch } from "../inventory.ts";
import type { NamespaceGraph } from "./namespaceGraph.ts";

// Finds containers as a sender on the host `own` sees them.

const containersOn = async ({ session }: ObservedHost): Promise<Container[]> => [
  ...(await session.containers()).values(),
];

export async function containersAround(
  { inventory }: NamespaceGraph,
  own: ObservedHost,
): Promise<Container[]> {
  return (await Promise.all(hostsToSearch(inventory, own).map(containersOn))).flat();
}

export async function hostOfContainer(
  { inventory }: NamespaceGraph,
  own: ObservedHost,
  container: Container,
): Promise<ObservedHost> {
  for (const host of hostsToSearch(inventory, own)) {
    if ((await ignoreProbeError(containersOn(host)))?.includes(container)) return host;
  }
  return own;
}

/** Returns the running containers that have one of the addresses. */
export async function containersAt(
  { inventory }: NamespaceGraph,
  own: ObservedHost,
  wanted: readonly string[],
): Promise<Container[]> {
  const found = hostsToSearch(inventory, own).map(async (host) => {
    const all = (await ignoreProbeError(containersOn(host))) ?? [];
    const networks = host === own ? undefined : await ignoreProbeError(host.session.networks());
    const addressesOf = ({ addresses, details }: Container): string[] => {
      if (host === own) return [...Object.values(addresses), ...details.ipv6];
      // The subnets of bridges repeat on every host.
      return Object.entries(addresses)
        .filter(([network]) => networks?.get(network)?.driver === "overlay")
        .map(([, address]) => address);
    };
    return all.filter(
      (each) => each.running && addressesOf(each).some((address) => wanted.includes(address)),
    );
  });
  return (await Promise.all(found)).flat();
}
