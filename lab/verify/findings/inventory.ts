import { hostId } from "../../../components/internal/index.ts";
import type { Topology } from "../../../stacks/topology/topology.ts";
import type { Inventory, NamespaceBehind } from "../../network/inventory.ts";
import { type NamespaceGraph, namespaceGraphOf } from "../../network/trace/namespaceGraph.ts";
import { hostNodeOf } from "../declared/outputs.ts";
import { type EnvironmentContext, environmentHost } from "./context.ts";
import { namespaceFaults } from "./namespace.ts";
import { networkFaults } from "./network.ts";

const inventories = new WeakMap<EnvironmentContext, Inventory>();

/**
 * Returns the environment's hosts, and how to reach them, in the form that the packet tracing and
 * probing code in lab/network takes (`Inventory`). The result is cached for each
 * `EnvironmentContext`, so that each host is read only once.
 */
export function inventoryOf(context: EnvironmentContext): Inventory {
  const inventory = inventories.get(context) ?? makeInventory(context);
  inventories.set(context, inventory);
  return inventory;
}

export const environmentNamespaceGraph = (context: EnvironmentContext): NamespaceGraph =>
  namespaceGraphOf(inventoryOf(context));

function makeInventory(context: EnvironmentContext): Inventory {
  const { here, hosts, slowness, sshTo, outputs } = context;
  return {
    here,
    hosts,
    slowness,
    sshTo,
    declarations: {
      addressOf: (on) => hostNodeOf(outputs.topology, on)?.facts.address,
      containerOf: (on) => hostNodeOf(outputs.topology, on)?.in,
      namespacesBehind: (on) => namespacesBehind(outputs.topology, on),
      faultsOf: (kind, { on }, name) => {
        const faultsOf = kind === "network" ? networkFaults : namespaceFaults;
        return faultsOf(context, environmentHost(context, on), name);
      },
    },
  };
}

function namespacesBehind({ nodes, links }: Topology, on: string | undefined): NamespaceBehind[] {
  const vethPairs = links.filter(({ kind, from }) => kind === "veth" && from === hostId(on));
  return vethPairs.flatMap(({ to, facts }) => {
    const far = nodes.find(({ id }) => id === to);
    if (!far) return [];
    const isOutside = far.kind === "namespace" && far.in === undefined;
    return [{ id: far.id, name: far.name, hostInterface: facts.fromInterface, isOutside }];
  });
}
