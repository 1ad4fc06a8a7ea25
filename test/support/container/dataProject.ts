import assert from "node:assert/strict";
import { copyFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { templateFromTarball, writeModule, writeProject } from "../package/installed.ts";
import { scratchFolder, uniqueName } from "../workshop.ts";
import { IMAGES } from "./rig.ts";
import { makeTwoHosts, type TwoHosts } from "./twoHosts.ts";

export const PREVIEW = "pulumi preview";
export const QUICK_UP = "pulumi up --yes --skip-preview";

/** Gives the calling suite two hosts, and a project that runs dataProgram.mjs on the packed package. */
export function dataProjectOfSuite() {
  const scratch = scratchFolder();
  const cwd = join(scratch, "module");
  const name = uniqueName("data");
  const env = { PULUMI_BACKEND_URL: `file://${scratch}`, PULUMI_CONFIG_PASSPHRASE: "test" };
  let two: TwoHosts;

  async function tries(command: string): Promise<{ isGreen: boolean; message: string }> {
    const printed = await run("sh", ["-c", `${command} 2>&1; echo $?`], { cwd, env });
    return { isGreen: /(^|\n)0$/.test(printed), message: printed };
  }
  async function runs(command: string): Promise<string> {
    const { isGreen, message } = await tries(command);
    assert.ok(isGreen, message);
    return message;
  }
  const write = (file: string, value: object) =>
    writeFileSync(join(cwd, file), JSON.stringify(value));
  const edit = (plan: object) =>
    write("plan.json", { hosts: two.hosts, image: IMAGES[0], ...plan });

  before(async () => {
    const installed = join(scratch, "project");
    [two] = await Promise.all([makeTwoHosts(), templateFromTarball(installed, name)]);
    writeModule(cwd);
    writeProject(cwd, "index.mjs");
    copyFileSync(new URL("dataProgram.mjs", import.meta.url), join(cwd, "index.mjs"));
    symlinkSync(join(installed, "node_modules"), join(cwd, "node_modules"));
    await runs(`pulumi stack init ${name}`);
  });
  afterEach(async () => {
    await runs("pulumi destroy --yes --skip-preview");
    await tries("pulumi config rm dockernet:discardData");
  });
  after(() => two?.remove());

  return {
    name,
    two: () => two,
    write,
    edit,
    runs,
    up(plan: object, command = QUICK_UP): Promise<string> {
      edit(plan);
      return runs(command);
    },
    /** Asserts that each command fails for the plan. Returns the last command's output. */
    async refusal(plan: object, commands = [PREVIEW, QUICK_UP]): Promise<{ message: string }> {
      edit(plan);
      let message = "";
      for (const command of commands) {
        const result = await tries(command);
        ({ message } = result);
        assert.ok(!result.isGreen, message);
        assert.match(message, /this data:/);
      }
      return { message };
    },
    accept: ({ message }: { message: string }) =>
      runs(message.match(/pulumi config set .*/g)?.at(-1) ?? assert.fail(message)),
  };
}
