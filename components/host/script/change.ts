// A preview shows any change of a script as `~stdin`, and hides a secret script. So a step that may
// interrupt something says in words what the update will do. This file has the common wording.

type Texts = Readonly<Record<string, string>>;

/** What a preview has planned for a script. */
export interface Change {
  readonly operation: "create" | "update" | "replace";
  /** The variables of the last run; empty for a new script. */
  readonly before: Texts;
  /** The variables of the next run. An unknown variable has its former value. */
  readonly after: Texts;
  readonly unknown: readonly string[];
  /** The variables that are or were secret, whose values no message may show. */
  readonly secret: readonly string[];
  readonly hasNewCode: boolean;
  /** True if the run also repairs drift, which has a warning of its own. */
  readonly isRepair: boolean;
}

/** Returns one line for each thing that a change does. */
export type DescribeChange = (change: Change) => readonly string[] | Promise<readonly string[]>;

/** Why something is interrupted. */
export interface Cause {
  readonly text: string;
  readonly isCertain: boolean;
}

/** A variable that a run lacks counts as empty, because a later release may have added it. */
export const hasChanged = ({ before, after }: Change, variable: string): boolean =>
  (before[variable] ?? "") !== (after[variable] ?? "");

export const isSecret = ({ secret }: Change, variables: readonly string[]): boolean =>
  variables.some((variable) => secret.includes(variable));

export const isUnknown = ({ unknown }: Change, variables: readonly string[]): boolean =>
  variables.some((variable) => unknown.includes(variable));

/** `settings` has the variables of each setting, by the name under which users know the setting. */
export function changedSettings(
  change: Change,
  settings: Readonly<Record<string, readonly string[]>>,
): Cause[] {
  return Object.entries(settings).flatMap(([name, variables]): Cause[] => {
    if (variables.some((variable) => hasChanged(change, variable)))
      return [{ text: name, isCertain: true }];
    if (!isUnknown(change, variables)) return [];
    return [{ text: `${name}: not known yet`, isCertain: false }];
  });
}

/** Returns the line for an `action` such as `restart the engine`. Without causes, says so instead. */
export function interruptionLines(
  change: Change,
  action: string,
  causes: readonly Cause[],
  consequence: string,
): string[] {
  if (causes.length === 0) return harmlessLines(change);
  const verb = causes.some(({ isCertain }) => isCertain) ? "will" : "may";
  const reasons = causes.map(({ text }) => text).join("; ");
  return [`${verb} ${action} (${reasons}): ${consequence}`];
}

/** A step with the same text runs for a reason that only Pulumi knows, such as `--replace`. */
export function harmlessLines(change: Change): string[] {
  const { operation, after, unknown, hasNewCode, isRepair } = change;
  const hasNewValue = Object.keys(after).some((variable) => hasChanged(change, variable));
  const hasNewText = hasNewCode || hasNewValue || unknown.length > 0;
  if (operation !== "update" || isRepair || !hasNewText) return [];
  return [hasNewCode ? "restarts nothing (a new version of dockernet)" : "restarts nothing"];
}
