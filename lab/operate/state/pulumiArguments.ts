import { parseArgs } from "node:util";

export interface PulumiArguments {
  /**
   * The command, its subcommand and their operands. May also include the value of an option that
   * this parser does not know.
   */
  readonly positionals: readonly string[];
  /** The stack name from `--stack`, or else from the PULUMI_STACK variable. */
  readonly stack: string | undefined;
  readonly cwd: string | undefined;
  /** True if the command has the `--refresh` flag. */
  readonly refreshes: boolean;
  /** True if Pulumi will not ask for confirmation, due to `--yes` or PULUMI_SKIP_CONFIRMATIONS. */
  readonly isConfirmed: boolean;
  /** True if the command is limited to some resources, for example by `--target` or `--exclude`. */
  readonly isPartial: boolean;
}

export const words = (text: string): ReadonlySet<string> => new Set(text.split(" "));

/**
 * Pulumi's global options and `stack init` options that take a value. The parser must know these
 * options, or it would mistake the value for a command or a stack name.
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

/** The `pulumi` subcommands that run the program and apply changes. */
export const UPDATE = words("up update watch");
export const DESTROY: ReadonlySet<string> = new Set(["destroy", "down", "dn"]);

export function destroysEverything(args: readonly string[]): boolean {
  const { positionals, isPartial } = parsePulumiArguments(args);
  const changesNothing = args.some((each) => /^(-h|--help|--preview-only(=true)?)$/.test(each));
  return DESTROY.has(positionals[0] ?? "") && !isPartial && !changesNothing;
}
