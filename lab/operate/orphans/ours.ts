import { LAB_LABEL } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import { environmentOf, identityOf, type OwnerMarks } from "../../verify/declared/ours.ts";
import { ORPHAN_KINDS, SWEPT_KINDS, type SweptKind } from "./kinds.ts";
import type { StateObjects } from "./state.ts";

/** An object found on a host, which may or may not belong to this project. */
export interface SweptObject extends OwnerMarks {
  readonly kind: SweptKind;
  readonly name: string;
  /** The engine's id for a container or a network. For any other object, the object's name. */
  readonly id: string;
  /** The name of the host that has the object; undefined for the workstation. */
  readonly host: string | undefined;
  /** For a network or a volume: the containers that use it, including stopped containers. */
  readonly users?: readonly Pick<Container, "id" | "name" | "labels">[];
}

/**
 * Returns the environment that an object belongs to, if any. For an object without Docker labels
 * the owner mark is not enough: the object must also have a name that the environment would use.
 */
export function owningEnvironmentOf(object: SweptObject): string | undefined {
  const environment = environmentOf(object);
  if (object.labels || environment === undefined) return environment;
  return ORPHAN_KINDS[object.kind]?.isNamed(object.name, identityOf(environment))
    ? environment
    : undefined;
}

/** True if the object is recorded in the environment's Pulumi state, or if that is uncertain. */
function isKnown({ kind, id, name, host }: SweptObject, { ids, made }: StateObjects): boolean {
  const marked = ORPHAN_KINDS[kind];
  if (!marked) return ids.has(id);
  const [component, ...names] = marked.madeBy(name);
  if (component === undefined) return made.length > 0;
  return made.some(
    ({ within, host: on, triggers }) =>
      within.includes(component) &&
      on === host &&
      (names.length === 0 ||
        triggers === undefined ||
        names.some((each) => triggers.includes(each))),
  );
}

/** Returns a phrase that names the labels or the owner mark which tie an object to this project. */
export function ownershipEvidence({ kind, labels, mark }: SweptObject): string {
  const { "dockernet.stack": stack, [LAB_LABEL]: lab } = labels ?? {};
  return labels
    ? `labels of ${stack}${lab ? `, lab ${lab}` : ""}`
    : `${ORPHAN_KINDS[kind]?.mark}, ${mark}`;
}

/**
 * Describes a container that blocks the removal of a network or volume, because the container uses
 * it and is not being removed itself. Returns undefined if no container blocks the removal.
 */
export function removalBlocker(
  { kind, users = [], host }: SweptObject,
  going: readonly SweptObject[],
): string | undefined {
  const stays = users.find(({ id }) => !going.some((each) => each.host === host && each.id === id));
  if (!stays) return undefined;
  const environment = environmentOf(stays);
  const whose =
    environment === undefined ? "which is not this project's" : `of environment ${environment}`;
  return `the container ${stays.name}, ${whose}, ${kind === "network" ? "is on it" : "uses it"}`;
}

/**
 * Returns the objects that belong to an environment but are not recorded in its Pulumi state,
 * sorted in the order of removal.
 */
export const unrecordedObjects = (
  found: readonly SweptObject[],
  environment: string,
  known: StateObjects,
): SweptObject[] =>
  found
    .filter((each) => owningEnvironmentOf(each) === environment && !isKnown(each, known))
    .sort(
      (a, b) =>
        SWEPT_KINDS.indexOf(a.kind) - SWEPT_KINDS.indexOf(b.kind) || (a.name < b.name ? -1 : 1),
    );
