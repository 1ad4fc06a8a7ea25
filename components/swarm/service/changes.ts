import { isDeepStrictEqual } from "node:util";
import {
  type Cause,
  type Change,
  changedSettings,
  interruptionLines,
  isUnknown,
} from "../../host/script/change.ts";
import { SwarmServiceRecord } from "../../internal/state/records/swarm.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The parts of Docker's ServiceSpec that decide what happens to the tasks. */
interface Spec {
  readonly TaskTemplate?: Fields & { readonly ContainerSpec?: Fields };
  readonly EndpointSpec?: Fields;
  readonly Mode?: { readonly Replicated?: { readonly Replicas: number } };
}

const SPEC = SwarmServiceRecord.variables("spec");

/** Returns what a preview says about a service. Any field may be secret, so no line has a value. */
export function describeServiceChange(change: Change): string[] {
  if (change.operation === "create") return [];
  if (change.operation === "replace")
    return ["will remove the service, and create it anew: no task runs meanwhile"];
  const before = specIn(change.before);
  const after = specIn(change.after);
  const causes = isUnknown(change, SPEC)
    ? changedSettings(change, { "its settings": SPEC })
    : changedFields(before, after);
  const scaling = scalingLines(before, after);
  if (causes.length === 0 && scaling.length > 0) return scaling;
  const action = "replace the service's tasks";
  return [...interruptionLines(change, action, causes, "a rolling update"), ...scaling];
}

const specIn = (variables: Change["before"]): Spec =>
  JSON.parse(SwarmServiceRecord.parse(variables)?.spec ?? "{}");

function changedFields(before: Spec, after: Spec): Cause[] {
  const former = fieldsOfTasks(before);
  const next = fieldsOfTasks(after);
  const names = Object.keys({ ...former, ...next });
  const changed = names.filter((name) => !isDeepStrictEqual(former[name], next[name]));
  // Swarm keeps a task whose node satisfies the new placement too.
  return changed.map((text) => ({ text, isCertain: text !== "Placement" }));
}

function fieldsOfTasks({ TaskTemplate = {}, EndpointSpec }: Spec): Fields {
  const { ContainerSpec, ...ofTask } = TaskTemplate;
  return { ...ContainerSpec, ...ofTask, EndpointSpec };
}

function scalingLines(before: Spec, after: Spec): string[] {
  const [from, to] = [before, after].map(({ Mode }) => Mode?.Replicated?.Replicas);
  if (from === undefined || to === undefined || from === to) return [];
  return [to < from ? "will remove tasks (fewer replicas)" : "will add tasks (more replicas)"];
}
