import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { readJournal } from "../../../lab/state/journal.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { run } from "../../../toolchain/run.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { sharedEnvironment } from "../../support/environment/overlay.ts";

// Files run in the order of their names. This one destroys the environment, and must stay the last.
describe("an environment with a running drill", function () {
  this.timeout(600_000);
  let lab: Environment;
  before(async () => {
    lab = await sharedEnvironment();
  });

  const npx = (command: string) => run("sh", ["-c", `node_modules/.bin/${command} ${lab.name}`], { env: lab.env });
  const isBroken = async () => (await run("iptables", ["-S", "OUTPUT"])).includes(lab.name);
  const undoes = async (command: string, earlier?: string) => {
    const { code, stderr } = await labCommand(lab, "drill", "--start", "invisible");
    assert.equal(code, 0, stderr);
    if (earlier) await npx(earlier);
    assert.ok(await isBroken());
    await npx(command);
    assert.deepEqual([await isBroken(), readJournal(lab.name)], [false, undefined], command);
  };

  it("keeps it in a preview, and has it undone by up and by recover @full", async () => {
    await undoes("pulumi up --yes --skip-preview -s", "pulumi preview --refresh -s");
    await undoes("lab recover --yes");
  });

  it("has it undone by destroy, which leaves no object and no key", async () => {
    await undoes("pulumi destroy --yes --skip-preview -s");
    assert.deepEqual(await lab.objects(), []);
    assert.equal(existsSync(join(PROJECT, ".dockernet", "keys", lab.name)), false);
  });
});
