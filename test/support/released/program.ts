import assert from "node:assert/strict";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Checkout } from "./checkout.ts";

/** What differs between machines. */
interface Surroundings {
  readonly name: string;
  /** The first three numbers of its addresses. */
  readonly block: string;
  readonly port: number;
  /** An image of nginx that the engine has. */
  readonly image: string;
}

/**
 * Writes the program that a release's README shows, beside the clone; it imports the components as
 * that release says.
 */
export function writeProgram(
  { folder }: Checkout,
  { name, block, port, image }: Surroundings,
): void {
  const [, shown = assert.fail("the README has no program")] =
    /```ts\n(.*?new BridgeNetwork.*?)```/s.exec(readFileSync(join(folder, "README.md"), "utf8")) ??
    [];
  const others = { "my-": `${name}-`, "172.30.5": block, "8080": String(port) };
  const placed = Object.entries(others).reduce(
    (program, [from, to]) => program.replaceAll(from, to),
    shown,
  );
  // Releases name different versions of nginx.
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
