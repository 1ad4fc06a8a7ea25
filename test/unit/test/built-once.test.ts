import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { builtOnce } from "../../support/builtOnce.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

describe("a fixture that is built once", () => {
  it("is built by one of several processes, and all get the result of that process", async () => {
    const module = JSON.stringify(import.meta.resolve("../../support/builtOnce.ts"));
    const program = `const { builtOnce } = await import(${module});
      const slowly = () => new Promise((resolve) => setTimeout(resolve, 300, process.pid));
      console.log(String(await builtOnce("pid", slowly)));`;
    const env = { TEST_FIXTURES: scratchFolder() };
    const lane = () => run(process.execPath, ["--input-type=module", "--eval", program], { env });
    const [first = "", ...others] = await Promise.all([lane(), lane(), lane()]);
    assert.match(first, /^\d+$/);
    assert.deepEqual(others, [first, first]);
  });

  it("is built again in an empty folder after a failure, by the caller that has waited", async () => {
    const name = uniqueName("fixture");
    const failing = builtOnce(name, async (folder) => {
      writeFileSync(join(folder, "half"), "");
      throw new RangeError();
    });
    const waiting = builtOnce(name, async (folder) => readdirSync(folder));
    await assert.rejects(failing, RangeError);
    assert.deepEqual(await waiting, []);
  });
});
