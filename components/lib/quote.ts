/** Quotes a string as one word of POSIX sh. */
export const quote = (value: string): string => `'${value.replaceAll("'", `'\\''`)}'`;

/** Quotes a string only if sh would need that, for commands that people read. */
export const word = (value: string): string => (/^[\w@%+=:,./-]+$/.test(value) ? value : quote(value));
