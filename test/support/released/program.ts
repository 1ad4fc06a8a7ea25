import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Checkout } from "./checkout.ts";

/** The values to substitute into the README's program, so that the program runs on this machine. */
interface Surroundings {
  readonly name: string;
  /** The first three octets of the program's subnet, such as `172.30.5`. */
  readonly block: string;
  readonly port: number;
  /** An nginx image that already exists on the engine. */
  readonly image: string;
}

/** The pages on which releases show a container on this machine. */
const PAGES = ["README.md", "docs/reference/Container.md"];

/**
 * Writes the example program from a release's manual into a folder next to the clone. The program
 * imports the components in the way that the release documents.
 */
export function writeProgram(
  { folder }: Checkout,
  { name, block, port, image }: Surroundings,
): void {
  const pages = PAGES.map((page) => join(folder, page)).filter(existsSync);
  const manual = pages.map((page) => readFileSync(page, "utf8")).join("\n");
  const [, shown = assert.fail("the manual has no program")] =
    /```ts\n((?:(?!```).)*(?:new BridgeNetwork|"my-web").*?)```/s.exec(manual) ?? [];
  const others = { "my-": `${name}-`, "172.30.5": block, "8080": String(port) };
  const placed = Object.entries(others).reduce(
    (program, [from, to]) => program.replaceAll(from, to),
    shown,
  );
  // Match any nginx tag, because the READMEs of different releases name different nginx versions.
  const text = placed.replaceAll(/nginx:[\d.]+-alpine/g, image);
  const program = join(folder, "..", "program");
  mkdirSync(join(program, "node_modules"), { recursive: true });
  writeFileSync(
    join(program, "index.ts"),
    text.replaceAll("wget -q -O /dev/null", "curl -fsS -o /dev/null"),
  );
  writeFileSync(
    join(program, "package.json"),
    JSON.stringify({ type: "module", main: "index.ts" }),
  );
  const runtime = { name: "nodejs", options: { typescript: false } };
  writeFileSync(join(program, "Pulumi.yaml"), JSON.stringify({ name: "program", runtime }));
  symlinkSync(join(folder, "node_modules", "@pulumi"), join(program, "node_modules", "@pulumi"));
  symlinkSync(
    join(folder, ".dockernet", "package", "dockernet"),
    join(program, "node_modules", "dockernet"),
  );
}

/** The changelog's upgrade steps that the programs of older READMEs need, as edits of the text. */
const UPGRADE_STEPS = [
  [/components\/\w+\.ts/g, "components/index.ts"],
  [/\bPublishedService\b/g, "Container"],
  [/port: (\d+),\s+publish: \{/g, "publish: { containerPort: $1,"],
] as const;

/** Edits the program that `writeProgram` has written, so that the program runs with this checkout. */
export function upgradeProgram({ folder }: Checkout): void {
  const file = join(folder, "..", "program", "index.ts");
  let text = readFileSync(file, "utf8");
  for (const [former, current] of UPGRADE_STEPS) text = text.replaceAll(former, current);
  writeFileSync(file, text);
}
