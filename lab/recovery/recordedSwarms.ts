import { type Machine, machineOf } from "../../components/host/index.ts";
import {
  isStepOf,
  nameIn,
  type StoredResource,
  SwarmNodeRecord,
  SwarmRoleRecord,
  stepNameOf,
} from "../../components/internal/index.ts";

// Reads swarms from the scripts of their nodes. The list of roles is on the first manager, and is
// forgotten with that host.

export interface RecordedNode {
  readonly id: string;
  readonly nodeName: string;
  /** Undefined for a node on the workstation. */
  readonly machine: Machine | undefined;
  readonly address: string;
  readonly dataAddress: string;
  readonly isFirstManager: boolean;
}

export interface RecordedSwarm {
  readonly name: string;
  /** The first manager comes first. */
  readonly nodes: readonly (RecordedNode & { readonly isManager: boolean })[];
}

/** `script` is in plain text. */
export function recordedNodeOf(script: StoredResource): RecordedNode | undefined {
  const node = SwarmNodeRecord.read(script);
  if (node?.id === undefined) return undefined;
  const { id, address, dataAddress, isFirstManager } = node;
  return {
    id,
    nodeName: stepNameOf(script).slice(`${nameIn(script.parent ?? "")}-`.length),
    machine: machineOf(script),
    address,
    dataAddress,
    isFirstManager,
  };
}

export function recordedSwarms(state: readonly StoredResource[]): RecordedSwarm[] {
  const scripts = state.filter((each) => isStepOf("SwarmCluster", each));
  const parents = new Set(scripts.map(({ parent = "" }) => parent));
  return [...parents].map((urn) => {
    const name = nameIn(urn);
    const own = scripts.filter(({ parent }) => parent === urn);
    const hasManagersRole = ({ nodeName }: RecordedNode): boolean =>
      own.some(
        (each) =>
          stepNameOf(each) === `${name}-role-of-${nodeName}` &&
          SwarmRoleRecord.read(each)?.role === "manager",
      );
    const nodes = own
      .flatMap((each) => recordedNodeOf(each) ?? [])
      .map((node) => ({ ...node, isManager: node.isFirstManager || hasManagersRole(node) }))
      .sort((one, other) => Number(other.isFirstManager) - Number(one.isFirstManager));
    return { name, nodes };
  });
}
