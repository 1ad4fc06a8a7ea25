import type { LabCheck } from "./schema.ts";

/**
 * Regular expression for the hit counter's response, which ends with the web container's short id.
 */
export const GREETING =
  "^Hello Container World! I have been seen \\d+ times and my hostname is [0-9a-f]{12}\\.$";
/** The number of concurrent HTTP requests that a `counts` check sends to the hit counter. */
const VISITS = 200;

/** Returns a check that the hit counter counts every request sent to a published port. */
export function hitCountCheck(
  id: string,
  through: string,
  address: string,
  port: number,
): LabCheck {
  const title = `${VISITS} concurrent visits through ${through} raise the hit count by exactly ${VISITS}`;
  return { id, title, kind: "counts", to: { address }, port, requests: VISITS };
}
