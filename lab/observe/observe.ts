import type { Container } from "./containers.ts";
import { firewallOf } from "./firewall/read.ts";
import { type Interface, interfacesOf, LIST, namespacesOn, parseInterfaces } from "./interfaces.ts";
import { netnsExec, netnsExecOfProcess } from "./netnsExec.ts";
import type { Network } from "./networks.ts";
import { overlayFacts } from "./overlayFacts.ts";
import type { HostSession } from "./session.ts";

/** A host of an environment. */
export interface Host {
  readonly name: string;
  /** Name in the settings; undefined for the host that runs this command. */
  readonly on: string | undefined;
  readonly session: HostSession;
}

/** An interface in a container, and the other end of its cable. */
export interface Cable {
  readonly own: Interface;
  /** Undefined if the host has no such interface. */
  readonly peer: Interface | undefined;
  /** The network of its address; undefined if it has none. */
  readonly network: Network | undefined;
}

/**
 * What is on a host. Each part is read when it is first asked for, and once in a session. What cannot be seen, without an
 * answer or as another user than root, is empty or undefined.
 */
export function observe(session: HostSession) {
  const containers = (): Promise<ReadonlyMap<string, Container>> => session.containers().catch(() => new Map());
  const networks = (): Promise<ReadonlyMap<string, Network>> => session.networks().catch(() => new Map());
  const interfaces = () => interfacesOf(session);

  /** The interfaces in a container, or in the network namespace of that name. */
  async function inside(place: Container | string): Promise<Interface[]> {
    if (typeof place === "string") return interfacesOf(session, netnsExec(place));
    const seen = await interfacesOf(session, netnsExecOfProcess(place.pid));
    return seen.length > 0
      ? seen
      : parseInterfaces((await session.read(["docker", "exec", place.name, ...LIST])) ?? "[]");
  }

  async function cables(container: Container): Promise<Cable[]> {
    const [own, outside, all] = await Promise.all([inside(container), interfaces(), networks()]);
    const networkOf = (each: Interface) =>
      Object.keys(container.addresses).find((name) => hasAddress(each, container.addresses[name]));
    return own
      .filter(({ peer }) => peer !== undefined)
      .map((each) => ({
        own: each,
        peer: outside.find(({ index, peer }) => index === each.peer && peer === each.index),
        network: all.get(networkOf(each) ?? ""),
      }));
  }

  return {
    containers,
    networks,
    interfaces,
    inside,
    cables,
    namespaces: async () => (await namespacesOn(session)) ?? [],
    firewall: () => firewallOf(session),
    overlay: ({ id }: Network) => overlayFacts(session, id),
  };
}

/** Whether an interface has an address, which is given without prefix length. */
export const hasAddress = ({ addresses }: Interface, address: string | undefined): boolean =>
  address !== undefined && address !== "" && addresses.some((each) => each.startsWith(`${address}/`));
