import pMap from "p-map";
import { hostId, nodeId } from "../../../components/lib/util/nodeId.ts";
import type { Container } from "../../hosts/containers.ts";
import { farNamespaces, type Interface, interfacesOf } from "../../hosts/interfaces.ts";
import { type Census, censusOf, type Netns, netnsByExec, readIn } from "../../hosts/netns.ts";
import type { Network } from "../../hosts/networks.ts";
import { hasAddress } from "../../hosts/observe.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import type { Context } from "../../verify/findings/context.ts";
import { isLab } from "../../verify/findings/context.ts";

/** An interface, and the namespace that has it. */
export interface Nic {
  readonly netns: Netns;
  readonly device: Interface;
}

export const nicsOf = (netns: Netns): Nic[] => netns.interfaces.map((device) => ({ netns, device }));
export const nicNamed = (netns: Netns, name: string | undefined): Nic | undefined =>
  nicsOf(netns).find(({ device }) => device.name === name);

const atlases = new WeakMap<Context, Atlas>();

export function atlasOf(context: Context): Atlas {
  const atlas = atlases.get(context) ?? new Atlas(context);
  atlases.set(context, atlas);
  return atlas;
}

/**
 * The network namespaces of all hosts, and how their interfaces are joined. A host is read when a path first reaches it. The state
 * only supplies logins and names. Outside a lab, where most containers have no part in a question, each is read when it is needed.
 */
export class Atlas {
  readonly context: Context;
  readonly #censuses = new Map<ObservedHost, Promise<Census>>();
  readonly #entered = new Map<string, Promise<Netns>>();

  constructor(context: Context) {
    this.context = context;
  }

  census(host: ObservedHost): Promise<Census> {
    const census =
      this.#censuses.get(host) ?? censusOf(host, !isLab(this.context)).then((found) => this.#withOutsideNames(found));
    this.#censuses.set(host, census);
    return census;
  }

  async ofContainer(host: ObservedHost, container: Container): Promise<Netns> {
    const listed = (await this.census(host)).all.find(({ containers }) =>
      containers.some(({ id }) => id === container.id),
    );
    if (listed) return this.asHost(await this.#withInterfaces(listed));
    return this.#enter(container.id, () => netnsByExec(host, container));
  }

  /** Reads the containers of a host that have this address by the engine's records, or else all. Returns whether any were left unread at first. */
  async readContainers(host: ObservedHost, address?: string): Promise<boolean> {
    const isWanted = ({ addresses }: Container) => address === undefined || Object.values(addresses).includes(address);
    const unread = (await this.census(host)).all.filter(
      ({ interfaces, containers }) => interfaces.length === 0 && containers.some(isWanted),
    );
    await pMap(unread, (netns) => ifSeen(this.#withInterfaces(netns)), { concurrency: 8 });
    return unread.length > 0;
  }

  /** A practice node is a container from outside, and one of the user's hosts may be; its own session also knows its engine. */
  async asHost(netns: Netns): Promise<Netns> {
    const id = nodeId(netns.kind, netns.name, netns.host.on);
    const isLocal = netns.host === this.context.here && netns.kind !== "host";
    const host = this.context.hosts.find((each) => {
      const node = this.#nodeOf(each);
      return node?.in === id || (isLocal && netns.interfaces.some((device) => hasAddress(device, node?.facts.address)));
    });
    return host ? (await this.census(host)).root : netns;
  }

  /** The namespace of the environment's host with this address. */
  async hostAt(address: string): Promise<Netns | undefined> {
    const host = this.context.hosts.find((each) => this.#nodeOf(each)?.facts.address === address);
    return host && (await this.census(host)).root;
  }

  async nicsOn(host: ObservedHost): Promise<Nic[]> {
    const entered = await Promise.allSettled(host === this.context.here ? this.#entered.values() : []);
    const more = entered.flatMap((each) => (each.status === "fulfilled" ? each.value : []));
    return [...(await this.census(host)).all, ...more].flatMap(nicsOf);
  }

  /** The other end of a veth pair; undefined if it is out of sight. */
  async peerOf({ netns, device }: Nic): Promise<Nic | undefined> {
    if (device.kind !== "veth") return undefined;
    const found = (await this.nicsOn(netns.host)).filter(
      (each) => each.device !== device && arePeers(each.device, device),
    );
    if (found.length > 1) return byNamespace({ netns, device }, found);
    if (found.length === 1 || netns.kind !== "host" || this.#nodeOf(netns.host)?.in === undefined) return found[0];
    return nicsOf((await this.census(this.context.here)).root).find((each) => arePeers(each.device, device));
  }

  /** The Docker network that an interface is the bridge of, or a port of that bridge. */
  async networkOf({ netns, device }: Nic): Promise<Network | undefined> {
    const { networks } = await this.census(netns.host);
    if (netns.kind === "network") return networks.find(({ name }) => name === netns.name);
    const name = device.master ?? device.name;
    return netns.kind === "host"
      ? networks.find(({ driver, bridge }) => driver === "bridge" && bridge === name)
      : undefined;
  }

  async #withInterfaces(netns: Netns): Promise<Netns> {
    const { host, enter, name, inode = name, interfaces } = netns;
    if (interfaces.length > 0) return netns;
    return this.#enter(inode, async () => ({ ...netns, interfaces: await interfacesOf(host.session, enter, name) }));
  }

  #enter(key: string, read: () => Promise<Netns>): Promise<Netns> {
    const netns = this.#entered.get(key) ?? read();
    this.#entered.set(key, netns);
    return netns;
  }

  #nodeOf({ on }: ObservedHost) {
    return this.context.outputs.topology.nodes.find(({ id }) => id === hostId(on));
  }

  /** The namespace of a lab's outside host has no name in the kernel. */
  #withOutsideNames(census: Census): Census {
    const { nodes, links } = this.context.outputs.topology;
    const own = links.filter(({ kind, from }) => kind === "veth" && from === hostId(census.root.host.on));
    const all = census.all.map((netns) => {
      const link = own.find(({ facts }) => {
        const near = nicNamed(census.root, facts.fromInterface);
        return near && netns.kind === "namespace" && netns.interfaces.some((each) => arePeers(each, near.device));
      });
      const name = nodes.find(({ id }) => id === link?.to)?.name;
      return name === undefined ? netns : { ...netns, name };
    });
    return { ...census, all };
  }
}

const arePeers = (one: Interface, other: Interface): boolean =>
  one.kind === "veth" && one.index === other.peer && one.peer === other.index;

/** Indexes are unique only within a namespace, so several interfaces may look like the peer. */
async function byNamespace({ netns, device }: Nic, candidates: readonly Nic[]): Promise<Nic | undefined> {
  const far = (await farNamespaces(netns.host.session, netns.enter)).get(device.name);
  const named = candidates.find((each) => (far === undefined ? each.netns === netns : each.netns.name === far));
  if (named) return named;
  const ids = (await readIn(netns, "lsns", "--type=net", "--noheadings", "--raw", "--output=NS,NETNSID"))?.split("\n");
  return candidates.find((each) => ids?.includes(`${each.netns.inode} ${far}`));
}
