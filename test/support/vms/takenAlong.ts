import assert from "node:assert/strict";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import { nameIn } from "../../../components/internal/util/urn.ts";
import { referenceTo } from "../../../lab/recovery/state.ts";

// Predicts from a state's recorded dependencies what Pulumi deletes before it deletes a resource in
// order to replace that resource. Every input of a Docker object counts as replacing.

type State = readonly (StoredResource & { readonly ignoreChanges?: readonly string[] })[];

function replacingInputsOf({
  type,
  propertyDependencies,
  ignoreChanges = [],
}: State[number]): string[] {
  const inputs = Object.keys(propertyDependencies ?? {});
  if (type.startsWith("command:")) return ["triggers"];
  return type.startsWith("docker:") ? inputs.filter((key) => !ignoreChanges.includes(key)) : [];
}

/** Returns the resources that go with the resource of this name or URN, which is replaced old first. */
export function takenAlong(state: State, name: string): StoredResource[] {
  const taken = state.filter(({ urn }) => urn === name || nameIn(urn) === name);
  assert.equal(taken.length, 1, name);
  const isTaken = (urn: string | undefined) => taken.some((each) => each.urn === urn);
  for (const resource of state) {
    const { provider, deletedWith, replaceWith = [], propertyDependencies } = resource;
    const ofInputs = replacingInputsOf(resource).flatMap(
      (key) => propertyDependencies?.[key] ?? [],
    );
    const hasLostProvider = taken.some((each) => referenceTo(each) === provider);
    if (hasLostProvider || [deletedWith, ...replaceWith, ...ofInputs].some(isTaken))
      taken.push(resource);
  }
  return taken.slice(1);
}

/** Returns the VM of program.ts that a resource is on; undefined for the workstation. */
function vmOf({ urn, deletedWith }: StoredResource): string | undefined {
  return deletedWith ? nameIn(deletedWith).replace(/^vm-/, "") : /@(\w+)$/.exec(urn)?.[1];
}

const described = ({ type, urn }: StoredResource) => `${type.split(":").at(-1)} ${nameIn(urn)}`;

/** Lists, for each VM, what the VM's replacement would delete on the other VMs. */
export function harmToOtherVms(state: State): Record<string, string[]> {
  const vms = state.flatMap(({ urn }) => /^vm-(\w+)$/.exec(nameIn(urn))?.[1] ?? []);
  const harmOf = (vm: string) =>
    takenAlong(state, `vm-${vm}`).filter((each) => (vmOf(each) ?? vm) !== vm);
  return Object.fromEntries(vms.map((vm) => [vm, harmOf(vm).map(described)]));
}

/** Volumes, the records of their names, and every script, whose `down` might remove data. */
const mayHoldData = ({ type, urn }: StoredResource): boolean =>
  /Volume$|remote:Command$/.test(type) || /-(volumes|record|creation|certificates)$/.test(urn);

/** Lists the data that the replacement of the resource `unrelated` would delete. */
export const harmOfUnrelated = (state: State): string[] =>
  takenAlong(state, "unrelated").filter(mayHoldData).map(described);
