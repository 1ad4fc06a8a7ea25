/**
 * Maps each renamed JSON key to its name in the first release. Users' scripts may read either name.
 */
const FORMER_KEYS = { title: "says", actual: "found", host: "machine", fix: "mend" } as const;

/**
 * JSON fields whose keys are user data, such as label names. `jsonOf` repeats renamed keys under
 * their former names for backward compatibility, but must not do so inside these fields.
 */
const DATA = ["labels", "options", "addresses"];

/**
 * Formats a command's output as JSON. For backward compatibility, the value of each key in
 * `renamed` is repeated under the key's former name.
 */
export const jsonOf = (
  output: unknown,
  ...renamed: readonly (keyof typeof FORMER_KEYS)[]
): string =>
  JSON.stringify(
    output,
    (key, value) => {
      if (typeof value !== "object" || value === null || DATA.includes(key)) return value;
      const former = renamed
        .filter((each) => each in value)
        .map((each) => [FORMER_KEYS[each], value[each]]);
      return former.length === 0 ? value : { ...value, ...Object.fromEntries(former) };
    },
    2,
  );
