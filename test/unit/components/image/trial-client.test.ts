import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PbfWriter } from "pbf";
import { PROJECT } from "../../../../toolchain/environment.ts";
import { scratchFolder } from "../../../support/workshop.ts";

const CLIENT = join(PROJECT, "components", "image", "service", "trialClient.js");

/** An engine on standard input and output, which answers a build with the lines in PROGRESS. */
const ENGINE = `process.stdin.once("data", (request) => {
  const body = process.env.PROGRESS;
  process.stdout.write(String(request).startsWith("POST /session")
    ? "HTTP/1.1 101 UPGRADED\\r\\nConnection: Upgrade\\r\\nUpgrade: h2c\\r\\n\\r\\n"
    : "HTTP/1.1 200 OK\\r\\nContent-Length: " + body.length + "\\r\\n\\r\\n" + body);
})`;

/** Encodes a protobuf message from its values by field number. */
function message(fields: Readonly<Record<number, string | number | Uint8Array>>): Uint8Array {
  const writer = new PbfWriter();
  for (const [field, value] of Object.entries(fields)) {
    if (typeof value === "number") writer.writeVarintField(Number(field), value);
    else writer.writeBytesField(Number(field), Buffer.from(value));
  }
  return writer.finish();
}
const vertex = (id: string, error = "") =>
  message({ 1: message({ 1: id, 3: `RUN ${id}`, 4: 1, 7: error }) });
const log = (id: string, text: string | Uint8Array) =>
  message({ 3: message({ 1: id, 3: 300, 4: text }) });

describe("the trial build's client", () => {
  function follow(...statuses: Uint8Array[]) {
    const context = scratchFolder();
    writeFileSync(join(context, "Dockerfile"), "FROM scratch\n");
    const lines = statuses.map((status) => {
      const aux = Buffer.from(status).toString("base64");
      return `${JSON.stringify({ id: "moby.buildkit.trace", aux })}\n`;
    });
    const interpreter = [process.execPath, "--eval", ENGINE];
    const shell = { interpreter, environment: { PROGRESS: lines.join("") } };
    const input = JSON.stringify({ shell, usesApi: true, context, dockerfile: "Dockerfile" });
    const { stdout, stderr } = spawnSync(process.execPath, [CLIENT], { input, encoding: "utf8" });
    return { stdout, stderr };
  }

  it("prints the failed instruction's output, even if a character spans two messages", () => {
    const output = Buffer.from(`${"x".repeat(200)}\né`);
    const printed = follow(
      log("a", "canceled"),
      log("b", output.subarray(0, -1)),
      log("b", output.subarray(-1)),
      vertex("a", "context canceled"),
      vertex("b", "exit code: 1"),
    );
    assert.deepEqual(printed, { stdout: `RUN b\n${output}`, stderr: "" });
  });

  it("prints nothing if the build succeeds", () => {
    assert.deepEqual(follow(log("a", "done"), vertex("a")), { stdout: "", stderr: "" });
  });
});
