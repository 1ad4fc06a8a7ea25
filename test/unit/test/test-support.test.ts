import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { withoutStackTraces } from "../../support/stackTraces.ts";

describe("withoutStackTraces", () => {
  const hasTrace = (error: Error) => /\n +at /.test(error.stack ?? "");

  it("switches traces off until the last of two overlapping programs ends", async () => {
    const first = withoutStackTraces(async () => new Error());
    const second = withoutStackTraces(() => first.then(() => new Error()));
    assert.deepEqual([await first, await second, new Error()].map(hasTrace), [false, false, true]);
  });

  it("gives a program's error a trace, and switches traces on again", async () => {
    await assert.rejects(
      withoutStackTraces(() => assert.fail()),
      hasTrace,
    );
    assert.ok(hasTrace(new Error()));
  });
});

describe("eventually", () => {
  it("retries a failing command, and throws the command's error once the time is up", async () => {
    const commands = ["false", "false", "true"];
    await eventually(() => run(commands.shift() ?? "", []), 10_000, 0);
    assert.deepEqual(commands, []);
    await assert.rejects(
      eventually(() => run("false", []), 0),
      { code: 1 },
    );
  });

  it("does not retry after a TypeError, which is a bug in the test", async () => {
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
  const checkPreviews = (...previews: (typeof same)[]) =>
    unchanged({
      stack: { preview: async () => previews.shift() ?? assert.fail("no further preview") },
    });

  it("repeats a preview whose drift probe timed out, and fails after three timeouts", async () => {
    await checkPreviews(late, same);
    await assert.rejects(checkPreviews(late, late, late, same), naming("h1"));
  });

  it("does not mistake `left unchanged` in a script's text for a warning", () =>
    checkPreviews({ ...same, stdout: 'refuse "it is left unchanged: $1"' }));

  it("fails without a retry if the preview has a change, or a drift probe was denied access", async () => {
    const changeSummary = { same: 1, update: 1 };
    await assert.rejects(checkPreviews({ ...late, changeSummary }, same), {
      actual: ["same", "update"],
    });
    await assert.rejects(
      checkPreviews({ ...same, stdout: "warning: left unchanged: h2: Permission denied" }, same),
      naming("h2"),
    );
  });
});
