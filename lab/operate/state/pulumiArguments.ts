import { parseArgs } from "node:util";

/** What the checks before a `pulumi` command need to know about its arguments and variables. */
export interface PulumiArguments {
  /**
   * The command, its subcommand and their operands. May include the values of options that are not
   * known here.
   */
  readonly positionals: readonly string[];
  /** From `--stack`, or else from PULUMI_STACK. */
  readonly stack: string | undefined;
  readonly cwd: string | undefined;
  /** True with `--refresh`. */
  readonly refreshes: boolean;
  /** True if Pulumi will not ask before it changes something. */
  readonly isConfirmed: boolean;
  /** True if the command is limited to some resources. */
  readonly isPartial: boolean;
}

export const words = (text: string): ReadonlySet<string> => new Set(text.split(" "));

/**
 * Global options and those of `stack init` that take a value, which must not pass for a command or
 * a stack's name.
 */
const WITH_VALUE = words(
  "color tracing tracing-header otel-traces profiling memprofilerate secrets-provider copy-config-from teams",
);

const isSet = (flag: unknown): boolean => flag === true || flag === "true" || flag === "1";
const text = (value: unknown): string | undefined =>
  typeof value === "string" && value !== "" ? value : undefined;

export function parsePulumiArguments(args: readonly string[]): PulumiArguments {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: {
      ...Object.fromEntries([...WITH_VALUE].map((name) => [name, { type: "string" } as const])),
      verbose: { type: "string", short: "v" },
      stack: { type: "string", short: "s" },
      cwd: { type: "string", short: "C" },
      refresh: { type: "boolean", short: "r" },
      target: { type: "string", short: "t" },
      exclude: { type: "string", short: "x" },
      yes: { type: "boolean", short: "y" },
    },
    strict: false,
  });
  return {
    positionals,
    stack: text(values.stack) ?? text(process.env.PULUMI_STACK),
    cwd: text(values.cwd),
    refreshes: isSet(values.refresh),
    isConfirmed: isSet(values.yes) || isSet(process.env.PULUMI_SKIP_CONFIRMATIONS),
    isPartial: [values.target, values.exclude, values["exclude-protected"]].some(
      (value) => value !== undefined,
    ),
  };
}
