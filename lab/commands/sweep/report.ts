import type { Removal } from "../../operate/orphans/remove.ts";
import type { Leftover, OrphanSurvey } from "../../operate/orphans/survey.ts";
import { indentedJson } from "../terminal/json.ts";
import { table } from "../terminal/table.ts";

const hostName = ({ host }: Leftover): string => host ?? "this host";

/** Formats the orphaned resources that `lab sweep` found as a table, followed by any warnings. */
export function surveyTables({ leftovers, alone, warnings, unseen }: OrphanSurvey): string {
  const rows = leftovers.map((each) => [
    each.kind,
    each.name,
    hostName(each),
    each.ours,
    each.stays ? `${each.unneeded}; kept: ${each.stays}` : each.unneeded,
  ]);
  return [
    leftovers.length > 0
      ? table([["KIND", "NAME", "HOST", "OWNER", "REASON"], ...rows])
      : "No orphans found",
    ...alone.map(
      ({ environment, objects, why }) =>
        `Skipped: ${objects} of environment ${environment}: ${why}`,
    ),
    ...warnings.map((warning) => `Warning: ${warning}`),
    ...unseen.map((what) => `Not inspected: ${what}`),
  ].join("\n");
}

export const removalLine = ({ leftover, outcome, reason }: Removal): string =>
  `${outcome.padEnd(7)}  ${leftover.kind} ${leftover.name} on ${hostName(leftover)}${reason && `: ${reason}`}`;

/**
 * Formats the result of `lab sweep` as JSON. With `--yes`, each orphaned resource also has the
 * outcome of its removal.
 */
export const surveyJson = (
  { leftovers, alone, warnings, unseen }: OrphanSurvey,
  removals: readonly Removal[],
): string =>
  indentedJson({
    leftovers: leftovers.map((leftover) => {
      const { kind, name, id, environment, ours, unneeded, stays } = leftover;
      const removal = removals.find((each) => each.leftover === leftover);
      const removalFields = removal && {
        outcome: removal.outcome,
        ...(removal.reason && { reason: removal.reason }),
      };
      return {
        kind,
        name,
        id,
        host: hostName(leftover),
        environment,
        ours,
        unneeded,
        stays,
        ...removalFields,
      };
    }),
    alone,
    warnings,
    unseen,
  });
