import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { errorTail, run } from "../../../components/internal/util/run.ts";
import { scratchFolder } from "../../../test/support/workshop.ts";
import { build, goProgramNamed } from "../build.ts";

describe("the source-built CLI", function () {
  this.timeout(20 * 60_000);

  it("refuses a cloud state backend or secrets provider with a one-line error, and creates no stack", async () => {
    const cli = await build(goProgramNamed("cli"));
    const cwd = scratchFolder();
    writeFileSync(join(cwd, "Pulumi.yaml"), "name: example\nruntime: nodejs\n");
    const stack = (backend: string, ...args: string[]) =>
      run(cli, ["stack", ...args], {
        cwd,
        env: { PULUMI_BACKEND_URL: backend, PULUMI_HOME: cwd, PULUMI_CREDENTIALS_PATH: cwd },
      });
    const names = (scheme: string) => (error: unknown) =>
      new RegExp(`^.*${scheme}://.*npm run setup$`).test(errorTail(error));
    for (const scheme of ["s3", "gs", "azblob"])
      await assert.rejects(stack(`${scheme}://none`, "ls"), names(scheme));
    await assert.rejects(
      stack(`file://${cwd}`, "init", "one", "--secrets-provider", "awskms://none"),
      names("awskms"),
    );
    assert.equal(await stack(`file://${cwd}`, "ls", "--json"), "[]");
  });
});
