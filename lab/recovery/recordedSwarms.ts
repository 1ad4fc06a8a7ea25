import { isScriptOf, stepNameOf, swarmNodeIdOf } from "../../components/host/machines/clusters.ts";
import { type Machine, machineOf, variablesOf } from "../../components/host/machines/recorded.ts";
import { nameIn } from "../../components/internal/util/urn.ts";
import type { StateResource } from "./state.ts";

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
export function recordedNodeOf(script: StateResource): RecordedNode | undefined {
  const id = swarmNodeIdOf(script);
  if (id === undefined) return undefined;
  const { ADDRESS = "", DATA_ADDRESS = ADDRESS, JOIN } = variablesOf(script);
  return {
    id,
    nodeName: stepNameOf(script).slice(`${nameIn(script.parent ?? "")}-`.length),
    machine: machineOf(script),
    address: ADDRESS,
    dataAddress: DATA_ADDRESS,
    isFirstManager: JOIN === undefined,
  };
}

export function recordedSwarms(state: readonly StateResource[]): RecordedSwarm[] {
  const scripts = state.filter((each) => isScriptOf("SwarmCluster", each));
  const parents = new Set(scripts.map(({ parent = "" }) => parent));
  return [...parents].map((urn) => {
    const name = nameIn(urn);
    const own = scripts.filter(({ parent }) => parent === urn);
    const hasManagersRole = ({ nodeName }: RecordedNode): boolean =>
      own.some(
        (each) =>
          stepNameOf(each) === `${name}-role-of-${nodeName}` &&
          variablesOf(each).ROLE === "manager",
      );
    const nodes = own
      .flatMap((each) => recordedNodeOf(each) ?? [])
      .map((node) => ({ ...node, isManager: node.isFirstManager || hasManagersRole(node) }))
      .sort((one, other) => Number(other.isFirstManager) - Number(one.isFirstManager));
    return { name, nodes };
  });
}
