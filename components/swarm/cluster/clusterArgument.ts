import type * as pulumi from "@pulumi/pulumi";
import type { Host } from "../../host/machines/host.ts";
import { refusal } from "../../internal/pulumi/sdk.ts";
import type { SwarmCluster } from "../SwarmCluster.ts";

interface SwarmAccess {
  readonly manager: Host;
  readonly clusterId: pulumi.Input<string>;
}

/** Returns the manager and the id that a component gets either directly or from its `cluster`. */
export function swarmAccessOf(
  component: pulumi.Resource,
  { cluster, manager, clusterId }: Partial<SwarmAccess> & { readonly cluster?: SwarmCluster },
): SwarmAccess {
  if (cluster && manager === undefined && clusterId === undefined)
    return { manager: cluster.manager, clusterId: cluster.clusterId };
  if (!cluster && manager !== undefined && clusterId !== undefined) return { manager, clusterId };
  throw refusal("expected either the argument cluster, or manager and clusterId", component);
}
