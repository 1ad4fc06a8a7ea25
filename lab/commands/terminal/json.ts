/** Keys that the first release had under another name. Programs may read either. */
const FORMER_KEYS = { title: "says", actual: "found", host: "machine", fix: "mend" } as const;

/** Maps whose keys are data. */
const DATA = ["labels", "options", "addresses"];

/**
 * A command's output as JSON, in which each of the `renamed` keys has its former name beside it.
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
