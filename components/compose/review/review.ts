import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { History } from "../plan/history.ts";
import type { ComposePlan, PlannedSite } from "../plan/types.ts";
import { copyNotes, folderProblems, folderWarnings, hostDataWarnings } from "./folders.ts";
import { handoverProblems } from "./handovers.ts";
import { leftVolumeWarnings } from "./leftVolumes.ts";
import { movingInProblems } from "./movingIn.ts";
import { otherOwnerProblems } from "./otherOwners.ts";
import { requirementProblems } from "./requirements.ts";
import type { OwnStack, Problem, Review, RuleInput, Survey } from "./types.ts";

/**
 * Compares a plan with the last update and with the engines. The doctor, the preview and `up` all
 * take their verdict from this pure function. `surveys` lacks the sites that cannot be asked yet.
 */
export function reviewPlan(
  plan: ComposePlan,
  history: History,
  surveys: ReadonlyMap<PlannedSite, Survey>,
  ownStack: OwnStack,
): Review {
  const renamed = renameProblem(plan, history);
  if (renamed) return { problems: [renamed], warnings: [], notes: [] };

  const problems: Problem[] = [];
  const warnings = [...leftVolumeWarnings(plan, history), ...hostDataWarnings(plan)].map(
    forTerminal,
  );
  const notes: string[] = [];
  for (const site of plan.sites) {
    const context = { plan, site, history, facts: surveys.get(site), ownStack };
    const placed = (message: string) => onSite(site, message);
    problems.push(
      ...siteProblems(context).map((each) => ({ ...each, message: placed(each.message) })),
    );
    warnings.push(...folderWarnings(context).map(placed));
    notes.push(...copyNotes(context).map(placed));
  }
  // A refused update does none of what the warnings announce. While moving in, though, the user
  // must see them before stopping the application.
  const isRefused = problems.some(({ id }) => id !== "compose-running");
  return isRefused ? { problems, warnings: [], notes: [] } : { problems, warnings, notes };
}

/** The folder's name or a variable can rename a project without any edit of the program. */
export function renameProblem({ project }: ComposePlan, { record }: History): Problem | undefined {
  const { name } = project.model;
  if (!record || record.projectName === name || project.isNamed) return undefined;
  const message =
    `the project's name would change from ${record.projectName} to ${name}, ` +
    "and its services would start with new, empty volumes. " +
    `Set projectName to ${record.projectName} to keep the data, or to ${name} to start anew`;
  return { id: "moved", message: forTerminal(message) };
}

export const onSite = ({ host }: PlannedSite, message: string): string =>
  forTerminal(host === undefined ? message : `on ${host}: ${message}`);

function siteProblems(context: RuleInput): Problem[] {
  // While another owner is in the way, any further advice could be about that owner's files.
  const ofOtherOwners = otherOwnerProblems(context);
  if (ofOtherOwners.length > 0) return ofOtherOwners;
  return [
    ...handoverProblems(context),
    ...folderProblems(context),
    ...requirementProblems(context),
    ...movingInProblems(context),
  ];
}
