import assert from "node:assert/strict";
import type { Stack } from "@pulumi/pulumi/automation/index.js";

/** Returns the value of `discardData` with which a refusal offers to accept a loss. */
export const offerIn = (refusal: string): string | undefined =>
  [...refusal.matchAll(/--plaintext dockernet:discardData '?([^\s']+)/g)].at(-1)?.[1];

export async function acceptOffer(stack: Pick<Stack, "setConfig">, refusal: string): Promise<void> {
  const value = offerIn(refusal) ?? assert.fail(refusal);
  await stack.setConfig("dockernet:discardData", { value });
}
