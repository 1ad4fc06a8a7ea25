// Removes what one of our own scripts does not need, for the text that the Pulumi state stores.

const HERE_DOCUMENT = String.raw`.*<<'?(?<end>\w+)'?.*\n[\s\S]*?^\k<end>\n`;
const OTHER_LINE = String.raw`(?![})]$).*\n`;
/** Matches a function at the top level, in the layout that shfmt enforces. */
const FUNCTION = new RegExp(
  String.raw`^(?<name>\w+)\(\) (?:\{ .* \}|[{(]\n(?:${HERE_DOCUMENT}|${OTHER_LINE})*?[})])\n`,
  "gm",
);

/**
 * A script includes whole libraries, of which it calls only a part. A computed call such as
 * `"start_$SUPERVISOR"` keeps every function that begins with `start_`.
 */
export function withoutUnusedFunctions(script: string): string {
  let unreached = [...script.matchAll(FUNCTION)].map(([text, name = ""]) => ({ name, text }));
  const reached = [script.replaceAll(FUNCTION, "")];
  for (const text of reached) {
    const isCalled = calledBy(text);
    reached.push(...unreached.filter(({ name }) => isCalled(name)).map((each) => each.text));
    unreached = unreached.filter(({ name }) => !isCalled(name));
  }
  const unused = new Set(unreached.map(({ name }) => name));
  return script.replaceAll(FUNCTION, (text, name) => (unused.has(name) ? "" : text));
}

function calledBy(text: string): (name: string) => boolean {
  const words = new Set(text.match(/\w+/g));
  const prefixes = text.match(/\b\w+_(?=\$)/g) ?? [];
  return (name) => words.has(name) || prefixes.some((prefix) => name.startsWith(prefix));
}

/** Matches a here-document, or a line whose comment follows code with closed quotes. */
const END_COMMENT = new RegExp(
  String.raw`^${HERE_DOCUMENT}|^(?<code>(?:[^"'\n]|"[^"\n]*"|'[^'\n]*')*?) +# .*`,
  "gm",
);

export const withoutEndComments = (script: string): string =>
  script.replaceAll(END_COMMENT, (text, _end, code) => code ?? text);
