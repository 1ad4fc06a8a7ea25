// Parses the syntax of Compose's `env_file`. Node's parseEnv is not used, because parseEnv ends a
// value at any #, which would silently truncate a password.

export interface Variable {
  readonly name: string;
  /**
   * The variable's value. Undefined for a line with only a name, which takes its value from the
   * process environment.
   */
  readonly value: string | undefined;
}

export interface Statement extends Variable {
  /**
   * True if the variable's value in the env file contains `$NAME` or `${…}`. Compose expands such
   * references, but dockernet keeps the text as written.
   */
  readonly hasReference: boolean;
  /** The number of characters that this `NAME=VALUE` statement takes up in the env file. */
  readonly length: number;
}

const NAME =
  /^(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[ \t\v\f\r\x85\xa0]*(?:([=:])[ \t\v\f\r\x85\xa0]*|(?=\n|$))/u;
const VALUE = /^(?:'((?:[^'\\]|\\.)*)'|"((?:[^"\\]|\\.)*)"|(?!["'])[^\n]*)/s;
const ESCAPES: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  '"': '"',
  "\\": "\\",
  $: "$$",
};

/**
 * Parses the env file statement (`NAME=VALUE` or `NAME`) at the start of `text`. Returns undefined
 * if the statement is malformed.
 */
export function firstStatement(text: string): Statement | undefined {
  const [head = "", name, separator] = NAME.exec(text) ?? [];
  if (name === undefined) return undefined;
  if (separator === undefined)
    return { name, value: undefined, hasReference: false, length: head.length };
  const [written, single, double] = VALUE.exec(text.slice(head.length)) ?? [];
  if (written === undefined) return undefined;
  const length = head.length + written.length;
  if (single !== undefined)
    return { name, value: single.replaceAll("\\'", "'"), hasReference: false, length };
  const template =
    double === undefined ? written.replace(/ #.*/s, "").trimEnd() : unescaped(double);
  const parts = template.split("$$");
  return {
    name,
    value: parts.join("$"),
    hasReference: parts.some((part) => /\$[a-z_{]/i.test(part)),
    length,
  };
}

const unescaped = (text: string): string =>
  text.replace(/\\(?:0(\d{0,3})|(.))/g, (all, digits: string | undefined, character: string) => {
    if (digits === undefined) return ESCAPES[character] ?? all;
    return /^[0-3][0-7]{2}$/.test(digits)
      ? String.fromCharCode(Number.parseInt(digits, 8))
      : `\\${digits}`;
  });
