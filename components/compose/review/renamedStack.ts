import { posix } from "node:path";
import { renamedStackProblem } from "../../container/volume/renamedStack.ts";
import { ownerInLabels } from "../../internal/util/identity.ts";
import { formerServicesOf } from "../plan/formerServices.ts";
import type { History } from "../plan/history.ts";
import { holdsData } from "../plan/stores.ts";
import type { ComposePlan, StoreId } from "../plan/types.ts";

/**
 * Returns a problem if the project's volumes or folders change along with `owner`, the program's
 * `PROJECT/STACK`. `resource` is the name of the component.
 */
export function renamedStackProblems(
  plan: ComposePlan,
  history: History,
  { owner, resource }: { readonly owner: string; readonly resource: string },
): string[] {
  if (!history.record) return [];
  const formerName = history.record.projectName;
  const projectName = plan.project.model.name;
  const former = formerServicesOf(history).flatMap(({ stores }) => stores);
  const planned = plan.services.flatMap(({ stores }) => stores.filter(holdsData));
  const change = {
    formerOwner: history.record.owner ?? creatorOf(history, owner),
    owner,
    former: [...former.map(inProject(formerName)), ...idleVolumes(plan, formerName)],
    planned: [...planned.map(inProject(projectName)), ...idleVolumes(plan, projectName)],
  };
  const cause = {
    resource,
    argument: "projectName",
    formerValue: formerName,
    isOmitted: !plan.project.isNamed,
  };
  const problem = renamedStackProblem(change, formerName === projectName ? undefined : cause);
  return problem === undefined ? [] : [problem];
}

/**
 * A record of 1.4.0 or older has no owner, so the labels of the containers stand in. A label is
 * only set at creation, so a container that an update since the rename has created proves nothing.
 */
function creatorOf({ containers }: History, owner: string): string | undefined {
  const creators = [...containers.values()].flatMap(({ labels }) => {
    const byKey = Object.fromEntries(labels.map(({ label, value }) => [label, value]));
    return ownerInLabels(byKey) ?? [];
  });
  return creators.find((creator) => creator !== owner) ?? creators[0];
}

/**
 * A relative path is in the folder that dockernet manages, which is named after the project. A
 * container, which stands in for a record of 1.1.0, has the absolute path in that folder.
 */
const inProject =
  (projectName: string) =>
  ({ kind, value }: StoreId): StoreId => {
    if (kind === "volume") return { kind, value };
    const [, inManagedFolder] = value.split(`/dockernet/compose/${projectName}/files`);
    if (inManagedFolder === undefined && posix.isAbsolute(value)) return { kind, value };
    const path = posix.join(".", inManagedFolder ?? value);
    return { kind, value: `${path} of the project ${projectName}` };
  };

/** Returns the volumes that only services with `scale: 0` mount, as a project would name them. */
function idleVolumes(
  { project: { model }, services }: ComposePlan,
  projectName: string,
): StoreId[] {
  const mounted = services.flatMap(({ stores }) => stores.map(({ value }) => value));
  return Object.entries(model.volumes ?? {})
    .filter(([key, { name }]) => name === `${model.name}_${key}` && !mounted.includes(name))
    .map(([key]) => ({ kind: "volume", value: `${projectName}_${key}` }));
}
