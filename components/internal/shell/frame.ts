// The markers that frame.sh prints around a script's output, and at each split in a
// long line.
const BEGIN = "<dockernet:1>";
const END = "</dockernet:1>";
const FOLD = "<dockernet:fold>";

/**
 * Returns a script's output between the begin and end markers, with split lines joined again.
 * Returns undefined if a marker is missing.
 */
export function unframed(printed: string | undefined): string | undefined {
  const from = printed?.indexOf(`${BEGIN}\n`) ?? -1;
  const to = printed?.lastIndexOf(END) ?? -1;
  if (printed === undefined || from < 0 || to < from) return undefined;
  return printed
    .slice(from + BEGIN.length + 1, to)
    .replace(/\n$/, "")
    .replaceAll(`${FOLD}\n`, "");
}

/**
 * Returns a script's output, given the `stdout` that the Pulumi state has for the script. Older
 * releases recorded the output without markers.
 */
export const recordedOutput = (stdout: string): string => unframed(stdout) ?? stdout;

/** Returns the text printed before the begin marker, for example by a login shell. */
export const noiseBefore = (printed: string): string =>
  printed.split(`${BEGIN}\n`)[0]?.trim() ?? "";

/**
 * Returns the bytes between the markers that `dockernet_run_framed` prints, or undefined if a marker is
 * missing.
 */
export function unframedBytes(printed: Buffer): Buffer | undefined {
  const from = printed.indexOf(`${BEGIN}\n`);
  const to = printed.lastIndexOf(`\n${END}`);
  return from < 0 || to < from ? undefined : printed.subarray(from + BEGIN.length + 1, to);
}

/** Returns what a script prints for a result, as frame.sh does. */
export const framed = (result: string): string => `${BEGIN}\n${result}\n${END}`;
