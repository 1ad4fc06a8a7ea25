/** How one value of a record is stored in a variable. */
export interface Field<Written, Read = Written> {
  /** The variable's name in every stored state. Never change the name. */
  readonly variable: string;
  /** Undefined for a text, which is stored as it is. */
  readonly write?: (value: Written) => string;
  readonly read: (text: string) => Read;
  /** Gives the value of a missing variable. Without a fallback, a record needs the variable. */
  readonly fallback?: () => Read;
}

export const text = (variable: string): Field<string> => ({ variable, read: String });

export const number = (variable: string): Field<number> => ({
  variable,
  write: String,
  read: Number,
});

export const flag = (variable: string): Field<boolean> => ({
  variable,
  write: String,
  read: (word) => word === "true",
});

export const json = <Value>(variable: string): Field<Value> => ({
  variable,
  write: JSON.stringify,
  read: JSON.parse,
});

export const list = (variable: string, separator: string): Field<readonly string[]> => ({
  variable,
  write: (items) => items.join(separator),
  read: (joined) => (joined === "" ? [] : joined.split(separator)),
});

/** A variable that a step may leave out. */
export const optional = <Written, Read>(
  field: Field<Written, Read>,
): Field<Written | undefined, Read | undefined> =>
  ({ ...field, fallback: () => undefined }) as Field<Written | undefined, Read | undefined>;

/** A variable that every step writes, but that old releases lack. Their records get `value`. */
export const added = <Written, Read, Missing extends Read | undefined>(
  field: Field<Written, Read>,
  value: Missing,
): Field<Written, Read | Extract<Missing, undefined>> => ({
  ...field,
  fallback: () => value as Read,
});
