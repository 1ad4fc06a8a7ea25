import { isShell, type Shell, sh } from "./shell.ts";

/**
 * - `problem`: an `up` fails, or something does not work
 * - `warning`: it works, but not as it should; or another finding, possibly elsewhere, causes it
 * - `skipped`: it could not be inspected from here
 * - `ok`: nothing is wrong
 */
export type Level = "problem" | "warning" | "skipped" | "ok";

/** What was found on a host or an object. */
export interface Finding {
  /**
   * What it is about, for programs and tests: `engine-version`, `port`. It stays when the words
   * change.
   */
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
   * How to fix it; a command if there is one. People paste it as root, so values get into it
   * through the tag in shell.ts.
   * @default - nothing to fix, or no short way
   */
  readonly fix?: string;
  /**
   * Whether the fix names its host, or is for this checkout.
   * @default false
   */
  readonly isPlaced?: boolean;
  /**
   * What to know before the fix: what it exposes or interrupts, and whether the cause looks
   * deliberate or is a guess. A remark in the fix itself would be pasted with it.
   * @default - the fix has no side effects
   */
  readonly caution?: string | undefined;
  /**
   * What the client must connect to after the fix.
   * @default - the same target as before
   */
  readonly connectTo?: string | undefined;
  /**
   * What `lab recover` runs.
   * @default - a person must do it
   */
  readonly repair?: () => Promise<unknown>;
}

/** A fix, and what its reader must know first. */
export interface Advice {
  readonly fix: Shell;
  readonly caution: string;
}

type Details = Pick<Finding, "why" | "caution" | "connectTo"> & {
  readonly fix?: string | Shell | undefined;
};

/** The third argument is the fix, alone or with more. */
const finding =
  (level: Level) =>
  (id: string, what: string, more?: string | Shell | Details): Finding => {
    const { fix, ...details }: Details =
      typeof more === "string" || isShell(more) ? { fix: more } : (more ?? {});
    return {
      id,
      level,
      what,
      ...details,
      ...(fix !== undefined && { fix: String(fix) }),
      ...(isShell(fix) && fix.isPlaced && { isPlaced: true }),
    };
  };

export const problem = finding("problem");
export const warning = finding("warning");
export const skipped = finding("skipped");
export const ok = finding("ok");

/** Marks a finding whose cause protects something. Its caution says what the fix exposes. */
export const deliberate = (found: Finding): Finding => ({
  ...found,
  caution: `this looks deliberate: ${found.caution}`,
});

/** Marks a finding that rests on an assumption about what the user wants. */
export const guessed = (found: Finding, doubt: string): Finding => ({
  ...found,
  caution: [`this is a guess: ${doubt}`, found.caution].filter(Boolean).join("; "),
});

export const withRemark = (found: Finding, remark: string): Finding => ({
  ...found,
  caution: [found.caution, remark].filter(Boolean).join("; "),
});

export const distinct = (findings: readonly Finding[]): Finding[] => [
  ...new Map(findings.map((each) => [each.what, each])).values(),
];

/** The findings of a host, with fixes that say where to run them. */
export const onHost = (on: string | undefined, findings: readonly Finding[]): Finding[] =>
  findings.map((each) =>
    on === undefined || !each.fix || each.isPlaced
      ? each
      : { ...each, fix: [sh`on ${on}:`, each.fix].join(" "), isPlaced: true },
  );
