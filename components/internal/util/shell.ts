import { quoteIfNeeded } from "./quote.ts";

/**
 * Shell code that is safe to paste, because all values in the code are quoted. Only this module can
 * create an instance, so an unquoted string cannot be passed off as safe code.
 */
class Shell {
  readonly #code: string;
  /**
   * True if this shell code is shown to the user without the `on HOST:` prefix that says where to
   * run it. Such code already names its host, or must run in the project's checkout, as `npx lab`
   * does.
   */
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

/**
 * A value that can be interpolated into an `sh` template. A string or number becomes one quoted
 * shell word, and an array becomes several words.
 */
export type ShellWords = string | number | Shell | readonly ShellWords[];

const isPlaced = (words: ShellWords): boolean => isShell(words) && words.isPlaced;

function codeOf(words: ShellWords): string {
  if (isShell(words)) return String(words);
  return typeof words === "object" ? words.map(codeOf).join(" ") : quoteIfNeeded(String(words));
}

/**
 * Template tag that builds a shell command, or advice that a user might paste as a command:
 * sh`ip link set dev ${name} up`. Every interpolated value is quoted, so never put a value inside
 * quotes. If one shell word consists of several untrusted parts, join the parts before
 * interpolating them.
 */
export const sh = (code: TemplateStringsArray, ...values: readonly ShellWords[]): Shell =>
  new Shell(String.raw({ raw: code }, ...values.map(codeOf)).trim(), values.some(isPlaced));

/** Joins commands with `&&`, so each command runs only if the previous command succeeded. */
export const chainedWithAnd = (commands: readonly Shell[]): Shell =>
  new Shell(commands.join(" && "), commands.some(isPlaced));

/**
 * Returns names for use as a command's last arguments, preceded by `--` if a name starts with a
 * dash. A Docker network may have any name, and the command would mistake a leading dash for an
 * option.
 */
export const operands = (...names: readonly string[]): readonly string[] =>
  names.some((name) => name.startsWith("-")) ? ["--", ...names] : names;

/**
 * Prefixes a command with `on HOST:` to tell the user where to run the command. Adds no prefix for
 * the local machine, where `on` is undefined.
 */
export const runOn = (on: string | undefined, command: Shell): Shell =>
  on === undefined ? command : markAsPlaced(sh`on ${on}: ${command}`);

/**
 * Marks a suggested command so that it is shown without the `on HOST:` prefix that says where to
 * run it. Use this if the command already names its host, or must run in the project's checkout, as
 * `npx lab` does.
 */
export const markAsPlaced = (command: Shell): Shell => new Shell(String(command), true);

/**
 * Removes the single-quoted parts of shell code, so that a search for shell syntax such as `&&`
 * cannot match inside a quoted value.
 */
export const outsideQuotes = (code: Shell | string): string =>
  String(code).replace(/\\'|'[^']*'/g, "");
