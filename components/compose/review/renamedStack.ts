import { posix } from "node:path";
import { renamedStackProblem } from "../../host/data/renamedStack.ts";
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
  const { projectName: formerName, owners } = history.record;
  const projectName = plan.project.model.name;
  const former = formerServicesOf(history).flatMap(({ stores }) => stores);
  const planned = plan.services.flatMap(({ stores }) => stores.filter(holdsData));
  const change = {
    formerOwner: owners.find((each) => each !== owner) ?? owners[0],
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
 * A relative path is in the folder that dockernet manages, which is named after the project. A
 * container, which may stand in for the record, has the absolute path in that folder.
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
