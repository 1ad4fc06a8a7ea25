import assert from "node:assert/strict";
import type { PreviewOptions } from "@pulumi/pulumi/automation/index.js";
import type { TestStack } from "./stack.ts";

/**
 * Matches the warning for a resource whose drift probe gave no result. Pulumi reports that resource
 * as unchanged even if the resource has drifted.
 */
const UNCHECKED = /warning: left unchanged: .*/g;
const LATE = /no answer|timed out/;

/**
 * Runs a preview, and asserts that every drift probe gave a result. A probe can time out on a busy
 * machine, which proves nothing, so a preview with timeouts is logged and retried. An error that
 * `preview` throws is not retried.
 */
export async function conclusivePreview<T extends string | { readonly stdout: string }>(
  preview: () => Promise<T>,
  attempts = 3,
): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    const result = await preview();
    const printed = typeof result === "string" ? result : result.stdout;
    const unchecked = printed.match(UNCHECKED);
    if (!unchecked) return result;
    const mayRepeat = attempt < attempts && unchecked.every((warning) => LATE.test(warning));
    assert.ok(mayRepeat, `the preview has not checked everything:\n${unchecked.join("\n")}`);
    console.log(`      preview repeated, after: ${unchecked[0]}`);
  }
}

/** Asserts that a preview shows no change, and that every drift probe gave a result. */
export async function unchanged(
  { stack }: { readonly stack: Pick<TestStack, "preview"> },
  options: PreviewOptions = {},
): Promise<void> {
  await conclusivePreview(async () => {
    const { changeSummary, stdout, stderr } = await stack.preview({ diff: true, ...options });
    assert.deepEqual(Object.keys(changeSummary), ["same"], stdout);
    // Include stderr, because the Pulumi CLI writes warnings to stderr when `diff` is set.
    return stdout + stderr;
  });
}
