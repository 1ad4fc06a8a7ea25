import { nameIn } from "../../internal/util/urn.ts";
import { type Recorded, variablesOf } from "./recorded.ts";

// Reads from a Pulumi state what the scripts of `SwarmCluster` and `EtcdCluster` have recorded.

export const isScriptOf = (component: string, { urn }: Recorded): boolean =>
  new RegExp(`dockernet:index:${component}\\$command:\\w+:Command::`).test(urn);

/** Returns a script's name without the `@HOST` of a named host. */
export const stepNameOf = ({ urn }: Recorded): string => nameIn(urn).replace(/@[^@]+$/, "");

export function swarmNodeIdOf(resource: Recorded): string | undefined {
  if (!isScriptOf("SwarmCluster", resource)) return undefined;
  return /^node ([a-z0-9]{25})$/m.exec(String(resource.outputs?.stdout))?.[1];
}

export interface ListedNode {
  readonly id: string;
  readonly nodeName: string;
  readonly role: string;
}

/** Returns the nodes that a run of roles.sh has kept in the swarm. */
export function nodesListedBy(resource: Recorded): ListedNode[] {
  if (!isScriptOf("SwarmCluster", resource)) return [];
  const lines = (variablesOf(resource).NODES ?? "").matchAll(/^(\w+) (\S+) (manager|worker) /gm);
  return [...lines].map(([, id = "", nodeName = "", role = ""]) => ({ id, nodeName, role }));
}

/** Returns the nodes of the last update that are not among the nodes `staying`. */
export function swarmLeaversIn(
  state: readonly Recorded[],
  swarm: string,
  staying: readonly string[],
): ListedNode[] {
  const roles = state.filter((each) => stepNameOf(each) === `${swarm}-roles`);
  if (roles.length !== 1) return [];
  return roles.flatMap(nodesListedBy).filter(({ nodeName }) => !staying.includes(nodeName));
}

/** Returns the etcd members that a run of quorum.sh has seen healthy. */
export function membersListedBy(resource: Recorded): string[] {
  if (!isScriptOf("EtcdCluster", resource)) return [];
  return variablesOf(resource).PEERS?.match(/^\S+/gm) ?? [];
}

export function etcdMemberOf(resource: Recorded): { name: string; token: string } | undefined {
  if (!isScriptOf("EtcdMember", resource)) return undefined;
  const { NAME: name, TOKEN: token } = variablesOf(resource);
  return name && token ? { name, token } : undefined;
}
