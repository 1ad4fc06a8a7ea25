import {
  type Finding,
  inPlain,
  nameIn,
  type PendingOperation,
  type StoredResource,
  warning,
} from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import {
  type EngineObjects,
  engineOfProvider,
  membersOf,
  objectsOn,
  removalSteps,
} from "./engines.ts";
import { describeRecording, type PendingScripts } from "./pendingScripts.ts";
import { CONTAINER, labelsOf, NETWORK, referenceTo, without } from "./state.ts";
import { stepFor } from "./step.ts";

/** How far the pending operations on one engine have got. */
export interface Progress {
  /** The objects that a pending creation has made. */
  readonly created: EngineObjects;
  /** The names of objects that are in the way of a pending creation, and may be somebody else's. */
  readonly doubtful: readonly string[];
  /** The ids of the objects that a pending deletion has removed. */
  readonly deletedIds: readonly string[];
}

export function progressOf(
  operations: readonly PendingOperation[],
  state: readonly StoredResource[],
  objects: EngineObjects,
): Progress {
  const pending = (verb: string) =>
    operations.filter(({ type }) => type === verb).map(({ resource }) => inPlain(resource));
  const doubtful: string[] = [];
  const wasCreated = (
    type: string,
    id: string,
    name: string,
    labels?: Readonly<Record<string, string>> | null,
  ): boolean => {
    const wanted = pending("creating").find(
      (each) => each.type === type && each.inputs?.name === name,
    );
    if (!wanted || state.some((each) => each.id === id)) return false;
    // The name alone proves nothing: the creation may have been about to fail on that name.
    const marks = Object.entries(labelsOf(wanted));
    const isProven = marks.length > 0 && marks.every(([key, value]) => labels?.[key] === value);
    if (!isProven) doubtful.push(name);
    return isProven;
  };
  const containers = objects.containers.filter(({ Id, Name, Config }) =>
    wasCreated(CONTAINER, Id, Name.slice(1), Config.Labels),
  );
  const networks = objects.networks
    .filter((each) => membersOf(each, objects).length === 0)
    .filter(({ Id, Name, Labels }) => wasCreated(NETWORK, Id, Name, Labels));

  const existing = [...objects.containers, ...objects.networks].map(({ Id }) => Id);
  const deletedIds = pending("deleting")
    .filter(({ type, outputs }) => type === CONTAINER || outputs?.scope === "local")
    .flatMap(({ id }) => (id && !existing.includes(id) ? id : []));
  return { created: { containers, networks }, doubtful, deletedIds };
}

/** Asks the engines what a killed run has left. pendingScripts.ts does the same for scripts. */
export async function surveyPending(
  operations: readonly PendingOperation[],
  state: readonly StoredResource[],
): Promise<{ readonly steps: Finding[]; readonly deletedIds: string[] }> {
  const ofDocker = operations.filter(({ resource }) =>
    [CONTAINER, NETWORK].includes(resource.type),
  );
  const steps: Finding[] = [];
  const deletedIds: string[] = [];
  for (const provider of state) {
    const own = ofDocker.filter(({ resource }) => resource.provider === referenceTo(provider));
    if (own.length === 0) continue;
    const engine = engineOfProvider(provider, state);
    const progress = progressOf(own, state, await objectsOn(engine));
    steps.push(...removalSteps(engine, progress.created));
    deletedIds.push(...progress.deletedIds);
    for (const name of progress.doubtful) {
      const what = `${name} on ${engine.name} stays, because no label proves that the killed run has created it`;
      steps.push(warning("unproven", what, "if that object is this stack's, remove it yourself"));
    }
  }
  return { steps, deletedIds };
}

/** Asks the engines once more, because a killed run's provider may have gone on after the plan. */
export async function withoutDeleted(
  operations: readonly PendingOperation[],
  resources: readonly StoredResource[],
): Promise<StoredResource[]> {
  const { steps, deletedIds } = await surveyPending(operations, resources.map(inPlain));
  if (steps.some(({ repair }) => repair))
    throw new LabError(
      "the killed run has created more since the plan was made; run recover again",
    );
  return without(
    resources,
    resources.filter(({ id = "" }) => deletedIds.includes(id)),
  );
}

export function pendingSteps(
  operations: readonly PendingOperation[],
  scripts: PendingScripts,
  repair: Finding["repair"],
): Finding[] {
  const names = operations.map(({ type, resource }) => `${type} ${nameIn(resource.urn)}`);
  const ofOthers = operations
    .filter(
      ({ type, resource }) =>
        type === "creating" && !/^(docker|command|pulumi):/.test(resource.type),
    )
    .map(({ resource }) => nameIn(resource.urn));
  if (ofOthers.length > 0)
    throw new LabError(
      `a run was interrupted while another provider created ${ofOthers.join(", ")}, which may exist. ` +
        "Settle that first: pulumi cancel, then pulumi refresh at a terminal",
    );
  return stepFor(operations, {
    id: "pending",
    what: `a run was interrupted while ${names.join(", ")}`,
    fix: [...describeRecording(scripts), "removes these pending operations from the state"].join(
      "; ",
    ),
    repair,
  });
}
