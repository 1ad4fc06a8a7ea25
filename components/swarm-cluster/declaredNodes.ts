import { perRun } from "../lib/pulumi/sdk.ts";
import type { Host } from "../machines/host.ts";

/** A set of SSH hosts. Programs copy a host to rename the host, but keep its `connection`. */
class HostSet {
  private readonly connections = new WeakSet<object>();

  add(host: Host | undefined): void {
    if (host?.kind === "ssh") this.connections.add(host.connection);
  }

  has(host: Host | undefined): boolean {
    return host?.kind === "ssh" && this.connections.has(host.connection);
  }
}

/**
 * The hosts that the program's `SwarmCluster`s have as nodes. `ComposeProject` reads this set to
 * tell a host that the update will join to a swarm from a host that nothing will prepare.
 *
 * The set belongs to the run and not to a cluster, because a project may depend on its cluster
 * through other resources, and Pulumi does not show such a chain to a program.
 */
export const declaredNodes = perRun(() => new HostSet());
