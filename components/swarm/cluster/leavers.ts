import type * as pulumi from "@pulumi/pulumi";
import { lastRunOf, resourceNameOf } from "../../host/access/lastRun.ts";
import { stepNameOf, swarmNodeIdOf } from "../../host/machines/clusters.ts";
import type { Recorded } from "../../host/machines/recorded.ts";
import { recordedState } from "../../internal/pulumi/recorded.ts";
import { parseAssignments } from "../../internal/shell/scriptText.ts";
import type { HostedNode } from "./settings.ts";

/**
 * Returns the variable LEAVERS of roles.sh. That script knows its own nodes by a label, which a node
 * lacks if the update has ended between the node's join and roles.sh.
 */
export async function leaversVariable(
  cluster: pulumi.Resource,
  name: string,
  nodes: readonly HostedNode[],
  { host }: HostedNode,
): Promise<string> {
  const ids = undeclaredNodeIds(await recordedState(), name, nodes);
  if (ids.length > 0) return ids.join(" ");
  // Another value would make the next update run roles.sh again.
  const last = await lastRunOf(resourceNameOf(`${name}-roles`, host), host, cluster);
  return parseAssignments(last?.stdin ?? "").LEAVERS ?? "";
}

/** Returns the ids that the state has for the nodes of a swarm that are not among `nodes`. */
export function undeclaredNodeIds(
  state: readonly Recorded[],
  name: string,
  nodes: readonly Pick<HostedNode, "nodeName">[],
): string[] {
  const declared = nodes.map(({ nodeName }) => `${name}-${nodeName}`);
  // The name of another swarm may begin with this swarm's name, so the ids must match too.
  const clusterIdOf = ({ outputs }: Recorded): string | undefined =>
    parseAssignments(String(outputs?.stdin ?? "")).CLUSTER;
  const roles = state.find((each) => stepNameOf(each) === `${name}-roles`);
  const clusterId = roles && clusterIdOf(roles);
  return state
    .filter((each) => stepNameOf(each).startsWith(`${name}-`))
    .filter((each) => !declared.includes(stepNameOf(each)))
    .filter((each) => clusterId === undefined || clusterIdOf(each) === clusterId)
    .flatMap((each) => swarmNodeIdOf(each) ?? [])
    .sort();
}
