import type { ShopOwner } from "../hosts/templateProject.ts";

/** Saves a plan and applies it, as the guide to teams does. Returns what the preview has printed. */
export async function applyPlan(owner: ShopOwner): Promise<string> {
  const preview = await owner.runs("pulumi preview --save-plan ~/plan.json");
  await owner.runs("pulumi up --yes --skip-preview --plan ~/plan.json");
  return preview;
}
