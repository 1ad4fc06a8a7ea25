import { stripControlCharacters } from "./controlCharacters.ts";
import { isShell, type Shell, sh } from "./shell.ts";

/**
 * The severity of a finding.
 *
 * - `problem`: `pulumi up` would fail, or something does not work
 * - `warning`: something works, but not as intended; or the fault is only a consequence of another
 *   finding, possibly on another host
 * - `skipped`: the host or object could not be inspected from this machine
 * - `ok`: nothing is wrong
 */
export type Level = "problem" | "warning" | "skipped" | "ok";

/**
 * One result of diagnosing a host or an object: what is wrong, why that matters and how to fix it.
 */
export interface Finding {
  /**
   * A stable identifier of the finding's kind for programs and tests, such as `engine-version` or
   * `port`. The id does not change when the message is reworded.
   */
  readonly id: string;
  readonly level: Level;
  /**
   * The name of the host or object that the finding is about.
   * @default - the host or object that was inspected
   */
  readonly on?: string | undefined;
  /** The finding's message, as one sentence without a full stop. */
  readonly what: string;
  /**
   * Why the finding matters to the user.
   * @default - the finding's message (`what`) already makes that clear
   */
  readonly why?: string;
  /**
   * How to fix the problem, as a command if possible. Users paste the fix into a root shell, so
   * always quote values with the `sh` template tag from shell.ts.
   * @default - there is nothing to fix, or no short fix exists
   */
  readonly fix?: string;
  /**
   * True if the fix needs no `on HOST:` prefix, because the fix already names its host or must run
   * in this checkout.
   * @default false
   */
  readonly isPlaced?: boolean;
  /**
   * What the user must know before running the fix: what the fix exposes or interrupts, and whether
   * the cause looks deliberate or is a guess. The caution is a separate field because a remark
   * inside the fix would be pasted into the shell with the command.
   * @default - the fix has no side effects
   */
  readonly caution?: string | undefined;
  /**
   * The destination that the failing client must connect to after the finding's fix is applied.
   * @default - the client keeps its current destination
   */
  readonly connectTo?: string | undefined;
  /**
   * The function that `lab recover` calls to repair the problem automatically.
   * @default - the user must fix the problem by hand
   */
  readonly repair?: () => Promise<unknown>;
}

/** A suggested fix, and the caution that the user must read before running the fix. */
export interface Advice {
  readonly fix: Shell;
  readonly caution: string;
}

type Details = Pick<Finding, "why" | "caution" | "connectTo"> & {
  readonly fix?: string | Shell | undefined;
};

/**
 * Returns a function that creates findings of one level. That function's third argument is either
 * the fix alone or an object with the fix and further details.
 */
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

/**
 * Marks a finding whose cause looks like an intentional protection, such as a firewall rule. The
 * finding's caution must already say what the fix would expose.
 */
export const markAsDeliberate = (found: Finding): Finding => ({
  ...found,
  caution: `this looks deliberate: ${found.caution}`,
});

/**
 * Marks a finding as a guess about what the user wants, by adding "this is a guess" and the reason
 * for the doubt to the caution that is shown with the fix.
 */
export const markAsGuess = (found: Finding, doubt: string): Finding => ({
  ...found,
  caution: [`this is a guess: ${doubt}`, found.caution].filter(Boolean).join("; "),
});

export const withRemark = (found: Finding, remark: string): Finding => ({
  ...found,
  caution: [found.caution, remark].filter(Boolean).join("; "),
});

export const distinctFindings = (findings: readonly Finding[]): Finding[] => [
  ...new Map(findings.map((each) => [each.what, each])).values(),
];

/**
 * Prefixes the fix of each finding with `on HOST:`, so the user knows where to run the fix. Skips
 * fixes that already say where they run, and changes nothing if no host name is given.
 */
export const withHostInFixes = (on: string | undefined, findings: readonly Finding[]): Finding[] =>
  findings.map((each) => {
    if (on === undefined || !each.fix || each.isPlaced) return each;
    return { ...each, fix: [sh`on ${on}:`, each.fix].join(" "), isPlaced: true };
  });

/** Formats findings for an error of `pulumi up`. */
export function findingsInWords(findings: readonly Finding[]): string {
  const lines: string[] = [];
  for (const { what, why, caution, fix } of findings) {
    lines.push(`Cause: ${what}`);
    if (why) lines.push(`Why: ${why}`);
    if (fix) lines.push(`Fix: ${fix}`);
    if (caution) lines.push(`Caution: ${caution}`);
  }
  return lines.map(stripControlCharacters).join("\n");
}
