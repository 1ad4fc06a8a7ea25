// The markers that frame.sh prints around a script's output, and at each split in a
// long line.
export const FRAME_BEGIN = "<dockernet:1>";
export const FRAME_END = "</dockernet:1>";
const FOLD = "<dockernet:fold>";

/**
 * Returns a script's output between the begin and end markers, with split lines joined again.
 * Returns undefined if a marker is missing.
 */
export function unframed(printed: string | undefined): string | undefined {
  const from = printed?.indexOf(`${FRAME_BEGIN}\n`) ?? -1;
  const to = printed?.lastIndexOf(FRAME_END) ?? -1;
  if (printed === undefined || from < 0 || to < from) return undefined;
  return printed
    .slice(from + FRAME_BEGIN.length + 1, to)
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
  printed.split(`${FRAME_BEGIN}\n`)[0]?.trim() ?? "";

/**
 * Returns the bytes between the markers that `dockernet_run_framed` prints, or undefined if a marker is
 * missing.
 */
export function unframedBytes(printed: Buffer): Buffer | undefined {
  const from = printed.indexOf(`${FRAME_BEGIN}\n`);
  const to = printed.lastIndexOf(`\n${FRAME_END}`);
  return from < 0 || to < from ? undefined : printed.subarray(from + FRAME_BEGIN.length + 1, to);
}

/** Returns what a script prints for a result, as frame.sh does. */
export const framed = (result: string): string => `${FRAME_BEGIN}\n${result}\n${FRAME_END}`;
