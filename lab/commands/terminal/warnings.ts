import type { Finding } from "../../../components/internal/index.ts";

/** Writes to standard error, so that results in JSON, TAP or JUnit stay valid. */
export function printWarnings(findings: readonly Finding[]): void {
  for (const { what, fix } of findings) {
    console.error(`warning: ${what}`);
    if (fix !== undefined) console.error(`  Fix: ${fix}`);
  }
}
