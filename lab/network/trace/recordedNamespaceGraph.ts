import { type Container, nameInTopology, networkOwner } from "../../hosts/containers.ts";
import type { Netns } from "../../hosts/netns.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { NamespaceGraph } from "./namespaceGraph.ts";

/**
 * A namespace graph that describes containers from the engine's records alone, so it works for
 * stopped containers and without entering their namespaces. The containers' interfaces are unknown,
 * so this graph cannot be used to trace a path.
 */
export class RecordedNamespaceGraph extends NamespaceGraph {
  readonly #known = new Map<Container, Netns>();

  override async ofContainer(host: ObservedHost, container: Container): Promise<Netns> {
    const owner =
      networkOwner(container, [...(await host.session.containers()).values()]) ?? container;
    if (owner.details.networkMode === "host") return (await this.hostNamespaces(host)).root;
    const netns = this.#known.get(owner) ?? {
      host,
      kind: "container",
      name: nameInTopology(owner),
      inode: undefined,
      enter: ["docker", "exec", owner.name],
      interfaces: [],
      containers: [owner],
    };
    this.#known.set(owner, netns);
    return netns;
  }
}
