import { perRun } from "../lib/pulumi/sdk.ts";
import type { Host } from "../machines/host.ts";

// Programs copy a host to rename it, but keep its `connection`.
const connections = perRun(() => new WeakSet<object>());

export function noteDeclaredNode(host: Host | undefined): void {
  if (host?.kind === "ssh") connections().add(host.connection);
}

/** True if a `SwarmCluster` of this program has been given the host. */
export const isDeclaredNode = (host: Host | undefined): boolean =>
  host?.kind === "ssh" && connections().has(host.connection);
