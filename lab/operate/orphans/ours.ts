import { LAB_LABEL } from "../../../components/lib/util/identity.ts";
import type { Container } from "../../hosts/containers.ts";
import { environmentOf, identityOf, type OwnerMarks } from "../../verify/declared/ours.ts";
import { KINDS, SWEPT_KINDS, type SweptKind } from "./kinds.ts";
import type { StateObjects } from "./state.ts";

/** Something on a host that may be this project's or anybody's. */
export interface SweptObject extends OwnerMarks {
  readonly kind: SweptKind;
  readonly name: string;
  /** The engine's id of a container or a network; the name of anything else. */
  readonly id: string;
  /** The host that it is on; undefined: the one that runs this command. */
  readonly host: string | undefined;
  /** The containers that are on a network, or have a volume, running or not. */
  readonly users?: readonly Pick<Container, "id" | "name" | "labels">[];
}

/**
 * The environment that an object belongs to. What has no labels needs a name that this environment
 * gives, too.
 */
export function ownerOf(object: SweptObject): string | undefined {
  const environment = environmentOf(object);
  if (object.labels || environment === undefined) return environment;
  return KINDS[object.kind]?.isNamed(object.name, identityOf(environment))
    ? environment
    : undefined;
}

/** Whether the state of an environment has the object; true if in doubt. */
function isKnown({ kind, id, name, host }: SweptObject, { ids, made }: StateObjects): boolean {
  const marked = KINDS[kind];
  if (!marked) return ids.has(id);
  const [component, ...names] = marked.madeBy(name);
  return made.some(
    ({ within, host: on, triggers }) =>
      within.includes(component) &&
      on === host &&
      (names.length === 0 ||
        triggers === undefined ||
        names.some((each) => triggers.includes(each))),
  );
}

/** Describes the evidence that this project owns it. */
export function whyOurs({ kind, labels, mark }: SweptObject): string {
  const { "dockernet.stack": stack, [LAB_LABEL]: lab } = labels ?? {};
  return labels
    ? `labels of ${stack}${lab ? `, lab ${lab}` : ""}`
    : `${KINDS[kind]?.mark}, ${mark}`;
}

/** Describes a remaining container that blocks the removal of a network or volume, if any. */
export function keeper(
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

/** Things of an environment that its state does not know, in the order of their removal. */
export const strays = (
  found: readonly SweptObject[],
  environment: string,
  known: StateObjects,
): SweptObject[] =>
  found
    .filter((each) => ownerOf(each) === environment && !isKnown(each, known))
    .sort(
      (a, b) =>
        SWEPT_KINDS.indexOf(a.kind) - SWEPT_KINDS.indexOf(b.kind) || (a.name < b.name ? -1 : 1),
    );
