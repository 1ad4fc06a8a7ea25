import assert from "node:assert/strict";
import type { PreviewOptions } from "@pulumi/pulumi/automation/index.js";
import type { TestStack } from "./stack.ts";

/**
 * The warning for a resource whose probe has no answer. Pulumi counts it as unchanged, whatever its
 * state.
 */
const UNCHECKED = /warning: left unchanged: .*/g;
const LATE = /no answer|timed out/;

/**
 * Runs a preview, and asserts that it has checked every resource. On a busy machine a probe may be
 * too late, which proves nothing either way: such a preview is repeated, with a line in the output.
 * Whatever `preview` throws is final.
 */
export async function conclusive<T extends string | { readonly stdout: string }>(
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

/** Asserts that a preview checks everything, and shows no change. */
export async function unchanged(
  { stack }: { readonly stack: Pick<TestStack, "preview"> },
  options: PreviewOptions = {},
): Promise<void> {
  await conclusive(async () => {
    const { changeSummary, stdout, stderr } = await stack.preview({ diff: true, ...options });
    assert.deepEqual(Object.keys(changeSummary), ["same"], stdout);
    // With `diff`, the CLI writes warnings to its standard error.
    return stdout + stderr;
  });
}
