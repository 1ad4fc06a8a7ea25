/**
 * - `problem`: an `up` fails, or something does not work
 * - `warning`: it works, but not as it should; or another finding, possibly elsewhere, causes it
 * - `skipped`: it could not be inspected from here
 * - `ok`: nothing is wrong
 */
export type Level = "problem" | "warning" | "skipped" | "ok";

/** What was found on a host or an object. */
export interface Finding {
  /** What it is about, for programs and tests: `engine-version`, `port`. It stays when the words change. */
  readonly id: string;
  readonly level: Level;
  /**
   * The host or object.
   * @default - the one that was asked for
   */
  readonly on?: string | undefined;
  /** In a sentence without a full stop. */
  readonly what: string;
  /**
   * Why it matters.
   * @default - clear from `what`
   */
  readonly why?: string;
  /**
   * How to fix it; a command if there is one.
   * @default - nothing to fix, or no short way
   */
  readonly fix?: string;
  /**
   * What `lab recover` runs.
   * @default - a person must do it
   */
  readonly repair?: () => Promise<unknown>;
}

const finding =
  (level: Level) =>
  (id: string, what: string, fix?: string): Finding => ({ id, level, what, ...(fix !== undefined && { fix }) });

/** Something is not as the environment wants it. */
export const fault = finding("problem");
/** Something else causes it. */
export const symptom = finding("warning");
/** It hides what else may be wrong. */
export const hidden = finding("skipped");

export const distinct = (findings: readonly Finding[]): Finding[] => [
  ...new Map(findings.map((each) => [each.what, each])).values(),
];

/** The findings of a host, with fixes that say where to run them. Those with npx are for this checkout. */
export const onHost = (on: string | undefined, findings: readonly Finding[]): Finding[] =>
  findings.map((each) =>
    on === undefined || !each.fix || /^on |\bnpx /.test(each.fix) ? each : { ...each, fix: `on ${on}: ${each.fix}` },
  );
