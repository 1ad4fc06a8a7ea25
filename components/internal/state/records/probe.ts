import type { ScriptRun } from "../scriptRun.ts";
import { scriptOf } from "../variables.ts";

// A probe step has its record in comments, because the script's variables belong to its inner shells.

const SUBJECT = "# ";
const TRIAL = "# trial ";

/** Returns a script's first line. `subject` is a digest of all that calls for a new probe. */
export const subjectLine = (subject: string): string => `${SUBJECT}${subject}`;

/** A later update judges the output again, when the containers may have other addresses. */
export const trialLine = (trial: object): string => `${TRIAL}${JSON.stringify(trial)}`;

export interface ProbeRecord extends ScriptRun {
  readonly subject: string | undefined;
  readonly trial: object | undefined;
  readonly output: string;
}

export function probeRecordOf(step: ScriptRun): ProbeRecord {
  const lines = scriptOf(step)?.split("\n") ?? [];
  const [first = ""] = lines;
  const trial = lines.find((line) => line.startsWith(TRIAL));
  return {
    ...step,
    subject: first.startsWith(SUBJECT) ? first.slice(SUBJECT.length) : undefined,
    trial: trial === undefined ? undefined : JSON.parse(trial.slice(TRIAL.length)),
    output: step.output ?? "",
  };
}
