import type * as pulumi from "@pulumi/pulumi";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { SwarmNodeRecord, SwarmRolesRecord } from "../../internal/state/records/swarm.ts";
import { type StoredResource, stepNameOf } from "../../internal/state/resource.ts";
import type { SwarmNode } from "./settings.ts";

/**
 * Returns the nodes that roles.sh must remove. That script knows its own nodes by a label, which a node
 * lacks if the update has ended between the node's join and roles.sh.
 */
export async function leaverIdsOf(
  cluster: pulumi.Resource,
  name: string,
  nodes: readonly SwarmNode[],
  { host }: SwarmNode,
): Promise<readonly string[]> {
  const ids = undeclaredNodeIds(await recordedState(), name, nodes);
  if (ids.length > 0) return ids;
  // Another value would make the next update run roles.sh again.
  const last = await lastRunOf(`${name}-roles`, host, cluster);
  return SwarmRolesRecord.read(last)?.leaverIds ?? [];
}

/** Returns the ids that the state has for the nodes of a swarm that are not among `nodes`. */
export function undeclaredNodeIds(
  state: readonly StoredResource[],
  name: string,
  nodes: readonly Pick<SwarmNode, "nodeName">[],
): string[] {
  const declared = nodes.map(({ nodeName }) => `${name}-${nodeName}`);
  // The name of another swarm may begin with this swarm's name, so the ids must match too. A
  // former first manager is never removed by its id.
  const roles = state.find((each) => stepNameOf(each) === `${name}-roles`);
  const clusterId = SwarmRolesRecord.read(roles)?.clusterId;
  const undeclared = state
    .filter((each) => stepNameOf(each).startsWith(`${name}-`))
    .filter((each) => !declared.includes(stepNameOf(each)));
  return SwarmNodeRecord.readAll(undeclared)
    .filter(
      (node) => clusterId === undefined || (!node.isFirstManager && node.clusterId === clusterId),
    )
    .flatMap(({ id }) => id ?? [])
    .sort();
}
