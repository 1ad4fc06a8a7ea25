import pMap from "p-map";
import { nodeId } from "../../../components/lib/util/nodeId.ts";
import type { Container } from "../../hosts/containers.ts";
import { farNamespaces, type Interface, interfacesOf } from "../../hosts/interfaces.ts";
import {
  type HostNamespaces,
  type Netns,
  netnsByExec,
  readHostNamespaces,
  readIn,
} from "../../hosts/netns.ts";
import type { Network } from "../../hosts/networks.ts";
import { hasAddress } from "../../hosts/observe.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import type { Inventory } from "../inventory.ts";

/** An interface, and the namespace that has it. */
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
 * The network namespaces of all hosts, and how their interfaces are joined. A host is read when a
 * path first reaches it. Without declarations, most containers have no part in a question, so each
 * is read only when it is needed.
 */
export class NamespaceGraph {
  readonly inventory: Inventory;
  readonly #censuses = new Map<ObservedHost, Promise<HostNamespaces>>();
  readonly #entered = new Map<string, Promise<Netns>>();

  constructor(inventory: Inventory) {
    this.inventory = inventory;
  }

  hostNamespaces(host: ObservedHost): Promise<HostNamespaces> {
    const hostNamespaces =
      this.#censuses.get(host) ??
      readHostNamespaces(host, !this.inventory.declarations).then((found) =>
        this.#withDeclaredNames(found),
      );
    this.#censuses.set(host, hostNamespaces);
    return hostNamespaces;
  }

  async ofContainer(host: ObservedHost, container: Container): Promise<Netns> {
    const listed = (await this.hostNamespaces(host)).all.find(({ containers }) =>
      containers.some(({ id }) => id === container.id),
    );
    if (listed) return this.asHost(await this.#withInterfaces(listed));
    return this.#enter(container.id, () => netnsByExec(host, container));
  }

  /**
   * Reads the interfaces of these containers of a host, by default of all. Returns whether any were
   * left unread at first.
   */
  async readContainers(
    host: ObservedHost,
    isWanted: (container: Container) => boolean = () => true,
  ): Promise<boolean> {
    const unread = (await this.hostNamespaces(host)).all.filter(
      ({ interfaces, containers }) => interfaces.length === 0 && containers.some(isWanted),
    );
    await pMap(unread, (netns) => ifSeen(this.#withInterfaces(netns)), { concurrency: 8 });
    return unread.length > 0;
  }

  /**
   * A practice node is a container from outside, and one of the user's hosts may be; its own
   * session also knows its engine.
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

  /** The namespace of the host with this address. */
  async hostAt(address: string): Promise<Netns | undefined> {
    const host = this.inventory.hosts.find(
      (each) => this.inventory.declarations?.addressOf(each.on) === address,
    );
    return host && (await this.hostNamespaces(host)).root;
  }

  async nicsOn(host: ObservedHost): Promise<Nic[]> {
    const entered = await Promise.allSettled(
      host === this.inventory.here ? this.#entered.values() : [],
    );
    const more = entered.flatMap((each) => (each.status === "fulfilled" ? each.value : []));
    return [...(await this.hostNamespaces(host)).all, ...more].flatMap(nicsOf);
  }

  /** The other end of a veth pair; undefined if it is out of sight. */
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

  /** The Docker network that an interface is the bridge of, or a port of that bridge. */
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
    return this.#enter(inode, async () => ({
      ...netns,
      interfaces: await interfacesOf(host.session, enter, name),
    }));
  }

  #enter(key: string, read: () => Promise<Netns>): Promise<Netns> {
    const netns = this.#entered.get(key) ?? read();
    this.#entered.set(key, netns);
    return netns;
  }

  /** Adds the declared names of namespaces that have none in the kernel. */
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

/** Indexes are unique only within a namespace, so several interfaces may look like the peer. */
async function byNamespace(
  { netns, device }: Nic,
  candidates: readonly Nic[],
): Promise<Nic | undefined> {
  const far = (await farNamespaces(netns.host.session, netns.enter)).get(device.name);
  const named = candidates.find((each) =>
    far === undefined ? each.netns === netns : each.netns.name === far,
  );
  if (named) return named;
  const ids = (
    await readIn(netns, "lsns", "--type=net", "--noheadings", "--raw", "--output=NS,NETNSID")
  )?.split("\n");
  return candidates.find((each) => ids?.includes(`${each.netns.inode} ${far}`));
}
