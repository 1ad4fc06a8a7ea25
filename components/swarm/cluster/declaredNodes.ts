import type { Host } from "../../host/machines/host.ts";
import { perRun } from "../../internal/pulumi/sdk.ts";
import type { SwarmNode } from "./settings.ts";

/** Nodes by their SSH host. Programs copy a host to rename the host, but keep its `connection`. */
class NodesByHost {
  private readonly nodes = new WeakMap<object, SwarmNode>();
  /** Keyed by each node, and by the output `clusterId`. */
  private readonly swarms = new WeakMap<object, readonly SwarmNode[]>();

  add(nodes: readonly SwarmNode[], clusterId: object): void {
    this.swarms.set(clusterId, nodes);
    for (const node of nodes) {
      this.swarms.set(node, nodes);
      if (node.host?.kind === "ssh") this.nodes.set(node.host.connection, node);
    }
  }

  /** Returns all nodes of the swarm that has this id or this host, if the program declares it. */
  ofSwarm(host: Host, clusterId: unknown): readonly SwarmNode[] {
    return this.swarms.get(Object(clusterId)) ?? this.swarms.get(this.get(host) ?? {}) ?? [];
  }

  get(host: Host | undefined): SwarmNode | undefined {
    return host?.kind === "ssh" ? this.nodes.get(host.connection) : undefined;
  }
}

/**
 * The nodes of the program's `SwarmCluster`s. `ComposeProject` reads them to tell what the update
 * will make of a host: whether the host joins a swarm, and whether its node is drained.
 * `SwarmNetwork` reads them to ask every node for its networks.
 *
 * The nodes belong to the run and not to a cluster, because a project may depend on its cluster
 * through other resources, and Pulumi does not show such a chain to a program.
 */
export const declaredNodes = perRun(() => new NodesByHost());
