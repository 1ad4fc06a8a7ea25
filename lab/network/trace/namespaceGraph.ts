import pMap from "p-map";
import { nodeId } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import { type Interface, interfacesOf, vethPeerNamespaces } from "../../hosts/interfaces.ts";
import {
  type HostNamespaces,
  type Netns,
  netnsByExec,
  readHostNamespaces,
  readIn,
} from "../../hosts/netns.ts";
import type { Network } from "../../hosts/networks.ts";
import { hasAddress } from "../../hosts/observe.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import type { Inventory } from "../inventory.ts";

export interface Nic {
  readonly netns: Netns;
  readonly device: Interface;
}

export const nicsOf = (netns: Netns): Nic[] =>
  netns.interfaces.map((device) => ({ netns, device }));
export const nicNamed = (netns: Netns, name: string | undefined): Nic | undefined =>
  nicsOf(netns).find(({ device }) => device.name === name);

const graphs = new WeakMap<Inventory, NamespaceGraph>();

export function namespaceGraphOf(inventory: Inventory): NamespaceGraph {
  const graph = graphs.get(inventory) ?? new NamespaceGraph(inventory);
  graphs.set(inventory, graph);
  return graph;
}

/**
 * The network namespaces of all hosts, and the links between their interfaces. A host is inspected
 * when a path first reaches it. Outside an environment most containers are irrelevant to a
 * diagnosis, so each container's interfaces are read only when needed.
 */
export class NamespaceGraph {
  readonly inventory: Inventory;
  readonly #namespacesByHost = new Map<ObservedHost, Promise<HostNamespaces>>();
  readonly #enteredByHost = new Map<ObservedHost, Map<string, Promise<Netns>>>();

  constructor(inventory: Inventory) {
    this.inventory = inventory;
  }

  hostNamespaces(host: ObservedHost): Promise<HostNamespaces> {
    const hostNamespaces =
      this.#namespacesByHost.get(host) ??
      readHostNamespaces(host, !this.inventory.declarations).then((found) =>
        this.#withDeclaredNames(found),
      );
    this.#namespacesByHost.set(host, hostNamespaces);
    return hostNamespaces;
  }

  async ofContainer(host: ObservedHost, container: Container): Promise<Netns> {
    const listed = (await this.hostNamespaces(host)).all.find(({ containers }) =>
      containers.some(({ id }) => id === container.id),
    );
    if (listed) return this.asHost(await this.#withInterfaces(listed));
    return this.#enter(host, container.id, () => netnsByExec(host, container));
  }

  /**
   * Reads the network interfaces of a host's containers that match the filter `isWanted` (by
   * default, all containers). Returns true if any of those containers' interfaces had not been read
   * when the host's namespaces were first listed.
   */
  async readContainers(
    host: ObservedHost,
    isWanted: (container: Container) => boolean = () => true,
  ): Promise<boolean> {
    const unread = (await this.hostNamespaces(host)).all.filter(
      ({ interfaces, containers }) => interfaces.length === 0 && containers.some(isWanted),
    );
    await pMap(unread, (netns) => ignoreProbeError(this.#withInterfaces(netns)), {
      concurrency: 8,
    });
    return unread.length > 0;
  }

  /**
   * If a container or namespace is itself one of the environment's hosts, returns that host's root
   * network namespace; otherwise returns `netns` unchanged. Seen from the machine that runs it, a
   * practice node (a container that stands in for a VM) is just a container, and a user's own host
   * may be too. The root namespace is more useful, because its session can also query the host's
   * Docker engine.
   */
  async asHost(netns: Netns): Promise<Netns> {
    const id = nodeId(netns.kind, netns.name, netns.host.on);
    const { declarations } = this.inventory;
    const isLocal = netns.host === this.inventory.here && netns.kind !== "host";
    const host = this.inventory.hosts.find((each) => {
      if (declarations?.containerOf(each.on) === id) return true;
      return (
        isLocal &&
        netns.interfaces.some((device) => hasAddress(device, declarations?.addressOf(each.on)))
      );
    });
    return host ? (await this.hostNamespaces(host)).root : netns;
  }

  /** Returns the root namespace of the host that other hosts reach at `address`. */
  async hostAt(address: string): Promise<Netns | undefined> {
    const { hosts, declarations } = this.inventory;
    if (declarations) {
      const host = hosts.find(({ on }) => declarations.addressOf(on) === address);
      return host && (await this.hostNamespaces(host)).root;
    }
    const all = await Promise.all(hosts.map((host) => this.hostNamespaces(host)));
    // The addresses of Docker's bridges mean nothing on another host.
    const owner = all.find(({ root, networks }) =>
      root.interfaces.some(
        (device) =>
          hasAddress(device, address) && !networks.some(({ bridge }) => bridge === device.name),
      ),
    );
    return owner?.root;
  }

  async nicsOn(host: ObservedHost): Promise<Nic[]> {
    const entered = await Promise.allSettled(this.#enteredByHost.get(host)?.values() ?? []);
    const more = entered.filter((each) => each.status === "fulfilled").map((each) => each.value);
    return [...(await this.hostNamespaces(host)).all, ...more].flatMap(nicsOf);
  }

  /** Returns the other end of a veth pair, or undefined if that end is in no visible namespace. */
  async peerOf({ netns, device }: Nic): Promise<Nic | undefined> {
    if (device.kind !== "veth") return undefined;
    const found = (await this.nicsOn(netns.host)).filter(
      (each) => each.device !== device && arePeers(each.device, device),
    );
    if (found.length > 1) return byNamespace({ netns, device }, found);
    const isPracticeNode =
      netns.kind === "host" &&
      this.inventory.declarations?.containerOf(netns.host.on) !== undefined;
    if (found.length === 1 || !isPracticeNode) return found[0];
    return nicsOf((await this.hostNamespaces(this.inventory.here)).root).find((each) =>
      arePeers(each.device, device),
    );
  }

  /**
   * Returns the Docker network to which an interface belongs, either as the network's bridge or as
   * a port of that bridge.
   */
  async networkOf({ netns, device }: Nic): Promise<Network | undefined> {
    const { networks } = await this.hostNamespaces(netns.host);
    if (netns.kind === "network") return networks.find(({ name }) => name === netns.name);
    const name = device.master ?? device.name;
    return netns.kind === "host"
      ? networks.find(({ driver, bridge }) => driver === "bridge" && bridge === name)
      : undefined;
  }

  async #withInterfaces(netns: Netns): Promise<Netns> {
    const { host, enter, name, inode = name, interfaces } = netns;
    if (interfaces.length > 0) return netns;
    return this.#enter(host, inode, async () => ({
      ...netns,
      interfaces: await interfacesOf(host.session, enter, name),
    }));
  }

  #enter(host: ObservedHost, key: string, read: () => Promise<Netns>): Promise<Netns> {
    const entered = this.#enteredByHost.get(host) ?? new Map<string, Promise<Netns>>();
    this.#enteredByHost.set(host, entered);
    const netns = entered.get(key) ?? read();
    entered.set(key, netns);
    return netns;
  }

  /**
   * Gives namespaces the names that the environment declares for them, since they may be unnamed in
   * the kernel.
   */
  #withDeclaredNames(hostNamespaces: HostNamespaces): HostNamespaces {
    const declared =
      this.inventory.declarations?.namespacesBehind(hostNamespaces.root.host.on) ?? [];
    const all = hostNamespaces.all.map((netns) => {
      const name = declared.find(({ hostInterface }) => {
        const near = nicNamed(hostNamespaces.root, hostInterface);
        return (
          near &&
          netns.kind === "namespace" &&
          netns.interfaces.some((each) => arePeers(each, near.device))
        );
      })?.name;
      return name === undefined ? netns : { ...netns, name };
    });
    return { ...hostNamespaces, all };
  }
}

const arePeers = (one: Interface, other: Interface): boolean =>
  one.kind === "veth" && one.index === other.peer && one.peer === other.index;

/**
 * Picks the real veth peer among several candidates by finding the peer's namespace. Interface
 * indexes are unique only within a namespace, so several interfaces can have the peer's index.
 */
async function byNamespace(
  { netns, device }: Nic,
  candidates: readonly Nic[],
): Promise<Nic | undefined> {
  const far = (await vethPeerNamespaces(netns.host.session, netns.enter)).get(device.name);
  const named = candidates.find((each) =>
    far === undefined ? each.netns === netns : each.netns.name === far,
  );
  if (named) return named;
  const ids = (
    await readIn(netns, "lsns", "--type=net", "--noheadings", "--raw", "--output=NS,NETNSID")
  )?.split("\n");
  return candidates.find((each) => ids?.includes(`${each.netns.inode} ${far}`));
}
