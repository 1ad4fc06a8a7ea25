/** Strips control characters from a text, and the sequence that starts Pulumi's color codes. */
export const stripControlCharacters = (text: string): string =>
  text.replaceAll(/\p{Cc}|<\{%/gu, "").trim();

/** Works like {@link stripControlCharacters}, but keeps line ends, tabs and indentation. */
export const forTerminal = (text: string): string => text.replaceAll(/(?![\n\t])\p{Cc}|<\{%/gu, "");
