import assert from "node:assert/strict";
import { run } from "../../../components/lib/util/run.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { unchanged } from "../../support/stacks/previews.ts";

describe("eventually", () => {
  it("outlasts a command that fails, and ends with its error if the time is up", async () => {
    const commands = ["false", "false", "true"];
    await eventually(() => run(commands.shift() ?? "", []), 10_000, 0);
    assert.deepEqual(commands, []);
    await assert.rejects(
      eventually(() => run("false", []), 0),
      { code: 1 },
    );
  });

  it("does not repeat a mistake of the test", async () => {
    const errors = [new TypeError(), new Error()];
    await assert.rejects(
      eventually(() => Promise.reject(errors.shift()), 1_000),
      TypeError,
    );
  });
});

describe("unchanged", () => {
  const same = { changeSummary: { same: 1 }, stdout: "", stderr: "" };
  const late = {
    ...same,
    stderr: "warning: left unchanged: cannot check for drift on h1: no answer within 9 s",
  };
  const judged = (...previews: (typeof same)[]) =>
    unchanged({
      stack: { preview: async () => previews.shift() ?? assert.fail("no further preview") },
    });

  it("takes a preview with a late probe for no proof", async () => {
    await judged(late, same);
    await assert.rejects(judged(late, late, late, same), naming("h1"));
  });

  it("does not take the text of a script for a warning", () =>
    judged({ ...same, stdout: 'refuse "it is left unchanged: $1"' }));

  it("does not ask again after a change, or after a probe that was refused", async () => {
    const changeSummary = { same: 1, update: 1 };
    await assert.rejects(judged({ ...late, changeSummary }, same), { actual: ["same", "update"] });
    await assert.rejects(
      judged({ ...same, stdout: "warning: left unchanged: h2: Permission denied" }, same),
      naming("h2"),
    );
  });
});
