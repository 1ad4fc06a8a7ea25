import type * as pulumi from "@pulumi/pulumi";
import { askIn } from "../../host/access/askIn.ts";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { loginOn, usesSudo } from "../../host/machines/knock.ts";
import { machineOf } from "../../host/machines/recorded.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { connection } from "../../internal/pulumi/sdk.ts";
import { shellScript } from "../../internal/shell/facts.ts";
import { sessionFor } from "../../internal/ssh/sessions.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import {
  SwarmNodeRecord,
  SwarmRolesRecord,
  SwarmStackRecord,
} from "../../internal/state/records/swarm.ts";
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
  const state = await recordedState();
  const ids: string[] = [];
  for (const id of undeclaredNodeIds(state, name, nodes))
    if (!(await mayBeOfOtherStack(id, state))) ids.push(id);
  if (ids.length > 0) return ids;
  // Another value would make the next update run roles.sh again.
  const last = await lastRunOf(`${name}-roles`, host, cluster);
  return SwarmRolesRecord.read(last)?.leaverIds ?? [];
}

const NODE = new URL("node.sh", import.meta.url);

async function mayBeOfOtherStack(id: string, state: readonly StoredResource[]): Promise<boolean> {
  const step = state.find((each) => SwarmNodeRecord.read(each)?.id === id);
  const machine = step && machineOf(step);
  // A VM that Pulumi deletes leaves the swarm whoever declares its node.
  if (!machine || machine.vmId !== undefined || !connection()) return false;
  const shell = sessionFor(loginOn(machine)).shell(usesSudo(machine));
  const printed = await askIn(shell, shellScript([{ script: NODE, call: "list_stacks" }]));
  return mayListOtherStack(printed, [stackOwner(), SwarmStackRecord.read(step)?.owner]);
}

/**
 * Also true if the node's list of stacks could not be read. roles.sh then goes by the name label,
 * and keeps a ready node of a shared swarm.
 */
export function mayListOtherStack(
  printed: string | Error,
  ownMarks: readonly (string | undefined)[],
): boolean {
  if (printed instanceof Error) return true;
  const stacks = printed.match(/.+/g) ?? [];
  return stacks.some((stack) => !ownMarks.includes(stack));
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
