import type { Finding } from "../../../components/internal/index.ts";

export function listed(bullet: string, { what, caution, fix }: Finding): string {
  const lines = [what];
  if (caution) lines.push(`Caution: ${caution}`);
  lines.push(`Fix: ${fix}`);
  return bullet + lines.join(`\n${" ".repeat(bullet.length)}`);
}

export const numbered = (steps: readonly Finding[]): string[] =>
  steps.map((step, index) => listed(`${index + 1}. `, step));

export async function carryOut(steps: readonly Finding[]): Promise<void> {
  for (const [index, { fix, repair }] of steps.entries()) {
    if (!repair) continue;
    console.log(`\n${index + 1}. ${fix}`);
    await repair();
  }
}
