import { word } from "../../components/lib/util/quote.ts";

/**
 * Text that is safe to paste into a shell. Only this file makes one, so a string cannot pass for
 * it.
 */
class Shell {
  readonly #code: string;
  /** Whether it is settled where to run it. */
  readonly isPlaced: boolean;

  constructor(code: string, isPlaced = false) {
    this.isPlaced = isPlaced;
    this.#code = code;
  }

  toString(): string {
    return this.#code;
  }
}

export type { Shell };

export const isShell = (value: unknown): value is Shell => value instanceof Shell;

/** A string or a number is one word, and a list is several. */
export type ShellWords = string | number | Shell | readonly ShellWords[];

const isPlaced = (words: ShellWords): boolean => isShell(words) && words.isPlaced;

function codeOf(words: ShellWords): string {
  if (isShell(words)) return String(words);
  return typeof words === "object" ? words.map(codeOf).join(" ") : word(String(words));
}

/**
 * A command, or advice that somebody might paste as one: sh`ip link set dev ${name} up`. Every
 * value is quoted, so put none inside quotes, and join foreign parts of one word before you pass
 * them.
 */
export const sh = (code: TemplateStringsArray, ...values: readonly ShellWords[]): Shell =>
  new Shell(String.raw({ raw: code }, ...values.map(codeOf)).trim(), values.some(isPlaced));

/** Runs each command if the one before it has succeeded. */
export const chainedWithAnd = (commands: readonly Shell[]): Shell =>
  new Shell(commands.join(" && "), commands.some(isPlaced));

/**
 * The last arguments of a program that would take a leading dash for an option. A Docker network
 * may have any name.
 */
export const operands = (...names: readonly string[]): readonly string[] =>
  names.some((name) => name.startsWith("-")) ? ["--", ...names] : names;

/** Says where to run a command, unless that is this host. */
export const runOn = (on: string | undefined, command: Shell): Shell =>
  on === undefined ? command : placed(sh`on ${on}: ${command}`);

/** Marks a command that names its host, or is for this checkout. */
export const placed = (command: Shell): Shell => new Shell(String(command), true);

/** For a search that quoted values must not mislead. */
export const outsideQuotes = (code: Shell | string): string =>
  String(code).replace(/\\'|'[^']*'/g, "");
