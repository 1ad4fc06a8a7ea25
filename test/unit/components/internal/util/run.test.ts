import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run, TimeoutError } from "../../../../../components/internal/util/run.ts";
import { runOrUndefined, which } from "../../../../../toolchain/run.ts";
import { scratchFolder } from "../../../../support/workshop.ts";

describe("run", () => {
  it("returns a command's trimmed stdout, and throws with its stderr if the command fails", async () => {
    assert.equal(await run("sh", ["-c", "echo ' one '; echo two >&2"]), "one");
    await assert.rejects(run("sh", ["-c", "echo broken >&2; exit 3"]), /broken/);
    assert.equal(await runOrUndefined("no-such-command", []), undefined);
  });

  it("treats a command that times out as failed, even if it then exits with 0", async () => {
    const obedient = "trap 'exit 0' TERM; sleep 5 & wait";
    await assert.rejects(run("sh", ["-c", obedient], { timeoutMs: 200 }), TimeoutError);
  });
});

describe("which", () => {
  const scratch = scratchFolder();
  const path = process.env.PATH;
  after(() => {
    process.env.PATH = path;
  });

  it("finds the first executable file on PATH, and skips folders that the caller excludes", () => {
    const [folder = "", plain = "", one = "", other = ""] = ["a", "b", "c", "d"].map((name) =>
      join(scratch, name),
    );
    mkdirSync(join(folder, "tool"), { recursive: true });
    for (const each of [plain, one, other]) mkdirSync(each);
    writeFileSync(join(plain, "tool"), "", { mode: 0o644 });
    for (const each of [one, other]) writeFileSync(join(each, "tool"), "", { mode: 0o755 });
    process.env.PATH = [folder, plain, one, other].join(":");
    assert.equal(which("tool"), join(one, "tool"));
    assert.equal(
      which("tool", (each) => each === one),
      join(other, "tool"),
    );
    assert.equal(which("no-such-tool"), undefined);
  });
});
