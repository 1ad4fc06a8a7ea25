import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type * as z from "zod";
import { PROJECT } from "../../../toolchain/environment.ts";
import type { AllLabsResult, PerLabResult } from "./look.ts";
import { MISCONFIGURED_ROWS, PASSING_ROWS, type Row } from "./rows.ts";

/** The result of running one matrix row. */
export interface Result extends Row {
  /** When the matrix row was run, in ISO 8601 format. */
  readonly at: string;
  readonly look: z.infer<typeof AllLabsResult> | z.infer<typeof PerLabResult>;
}

const DOCS = join(PROJECT, "docs/reference/engines.md");
/** The file that stores the latest result of each matrix row that was run in this checkout. */
const KEPT = join(PROJECT, ".dockernet", "matrix.json");
const kept = (): Result[] => (existsSync(KEPT) ? JSON.parse(readFileSync(KEPT, "utf8")) : []);

/** Stores a matrix row's result, replacing the row's previous result. */
export const saveMatrixResult = (result: Result): void =>
  writeFileSync(
    KEPT,
    JSON.stringify([...kept().filter(({ id }) => id !== result.id), result], undefined, 2),
  );

/**
 * True if a matrix row had the expected result: either all labs passed, or exactly the labs that
 * `lab doctor` predicted have failed.
 */
export const hasExpectedOutcome = ({ look }: Result): boolean =>
  "said" in look ? look.said.join() === look.seen.join() : look.wrong.length === 0;

/** Writes docs/reference/engines.md from the latest result of each matrix row. */
export function writeDocs(): void {
  const results = new Map(kept().map((result) => [result.id, result]));
  const days = [...new Set([...results.values()].map(({ at }) => at.slice(0, 10)))]
    .sort()
    .join(", ");
  const [fit, unfit] = [PASSING_ROWS, MISCONFIGURED_ROWS].map((rows) =>
    rows.map((row) => rowOf(row, results.get(row.id))).join("\n"),
  );
  writeFileSync(
    DOCS,
    `# Engines that the labs run on

\`npm run matrix\` brings up every lab on engines of four generations, as root and in a few minutes per row, and writes these tables;
\`-- --list\` lists the rows. Written from runs of ${days}, with the source-built CLI and providers.
Engines are Debian's, 29 is built from source, and practice nodes have 20.10.24.

Green means: the doctor reports no problem, \`up\` succeeds, every check passes, a second preview with a refresh shows no change,
\`lab explain\` reports no fault, and \`destroy\` leaves nothing behind.

| engine | \`daemon.json\` | image store | result |
|---|---|---|---|
${fit}

## Engine settings that make labs fail

\`lab doctor\` names them before the first \`up\`, \`lab explain\` as the cause of a failed check. An engine with \`iptables\`, \`ip-masq\`
or \`bridge\` off cannot build images, so the doctor also names the labs whose images are missing: here 29.8.1 started without images.

| engine | \`daemon.json\` | labs that fail | result |
|---|---|---|---|
${unfit}

## Not in these tables

- The official CLI and providers, on which the tests run with engine 20.10.24 ([differences](../../toolchain/offline/docker/README.md#differences)).
- Systems other than Debian 12 on amd64 with cgroup v1. On Docker Desktop, labs that look at interfaces of the host fail.
`,
  );
}

function rowOf({ engine, settings }: Row, result: Result | undefined): string {
  const daemon = `\`${JSON.stringify(settings)}\``;
  if (!result) return `| ${engine} | ${daemon} | | not run yet |`;
  const { look } = result;
  const cells =
    "passed" in look
      ? [
          look.self.version,
          daemon,
          look.self.store,
          look.wrong.length === 0 ? `green, ${look.passed} checks` : look.wrong.join("; "),
        ]
      : [
          look.self.version,
          daemon,
          look.seen.join(", "),
          hasExpectedOutcome(result)
            ? "as the doctor says"
            : `the doctor says ${look.said.join(", ")}`,
        ];
  return `| ${cells.join(" | ")} |`;
}
