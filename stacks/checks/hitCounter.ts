import type { LabCheck } from "./schema.ts";

/** The hit counter's response, which includes its container's short id. */
export const GREETING =
  "^Hello Container World! I have been seen \\d+ times and my hostname is [0-9a-f]{12}\\.$";
/** How many visits the counting check makes at once. */
const VISITS = 200;

/** Checks that every visit through a port is counted. */
export function counts(id: string, through: string, address: string, port: number): LabCheck {
  const title = `${VISITS} concurrent visits through ${through} raise the hit count by exactly ${VISITS}`;
  return { id, title, kind: "counts", to: { address }, port, requests: VISITS };
}
