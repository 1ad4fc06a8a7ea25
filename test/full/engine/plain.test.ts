import assert from "node:assert/strict";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { presentCli } from "../../../toolchain/cli.ts";
import { makeClone } from "../../support/clone.ts";
import { conclusivePreview } from "../../support/stacks/previews.ts";
import { installStock, NODE_20 } from "../../support/stock.ts";
import { scratchFolder } from "../../support/workshop.ts";

const STACK = "plain";
const SETTINGS = { config: { "dockernet:labs": ["bridge", "counter"] } };
const SYSTEM = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

describe("a clean checkout that skips the set-up and uses the user's own Node.js 20, Pulumi CLI, plugins, backend and engine", function () {
  this.timeout(180_000);
  let folder: string;
  let removeClone: () => void;
  let state: string;
  let environment: string[];

  /** Runs a command with only the environment variables that a user's shell would have. */
  const command = (...words: string[]) =>
    run("env", ["--ignore-environment", ...environment, ...words], { cwd: folder });
  const pulumi = (...words: string[]) =>
    command("pulumi", ...words, "--stack", STACK, "--non-interactive");
  const lab = (...words: string[]) =>
    command("sh", join("toolchain", "commands", "lab.sh"), ...words);

  before(async () => {
    ({ folder, remove: removeClone } = await makeClone());
    state = scratchFolder();
    writeFileSync(join(folder, "stacks", `Pulumi.${STACK}.yaml`), JSON.stringify(SETTINGS));
    const cli = (await presentCli())?.pulumi ?? assert.fail("there is no CLI");
    const { DOCKER_HOST = "", DOCKERNET_IMAGES = "", PULUMI_HOME = "" } = process.env;
    environment = Object.entries({
      HOME: homedir(),
      PATH: [await installStock(NODE_20), dirname(cli), ...SYSTEM].join(delimiter),
      PULUMI_HOME,
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
      PULUMI_BACKEND_URL: `file://${state}`,
      PULUMI_CONFIG_PASSPHRASE: "",
      DOCKER_HOST,
      DOCKERNET_IMAGES,
    }).map(([key, value]) => `${key}=${value}`);
    await command("pulumi", "stack", "init", STACK);
  });
  after(async () => {
    await pulumi("destroy", "--yes", "--skip-preview");
    const left = await run("docker", [
      "ps",
      "--all",
      "--quiet",
      "--filter",
      `label=dockernet.stack=${STACK}`,
    ]);
    removeClone();
    assert.equal(left, "");
  });

  it("deploys with `pulumi up`, passes `lab verify`, and then previews no changes", async () => {
    await pulumi("up", "--yes", "--skip-preview");
    assert.match(await lab("verify", STACK), /^\d+ passed, 0 failed$/m);
    await conclusivePreview(() => pulumi("preview", "--expect-no-changes"));
  });

  it("passes commands straight to Pulumi for another project's stack that has the same name", async () => {
    const other = join(folder, "other");
    mkdirSync(other);
    writeFileSync(
      join(other, "Pulumi.yaml"),
      "name: other\nruntime: { name: nodejs, options: { typescript: false } }\nmain: main.js\n",
    );
    writeFileSync(join(other, "main.js"), "export const answer = 42;\n");
    const inOther = (...words: string[]) =>
      command("sh", "toolchain/commands/pulumi.sh", ...words, "-C", other, "-s", STACK);
    await inOther("stack", "init");
    await inOther("up", "--yes", "--skip-preview");
    assert.equal(await inOther("stack", "output", "answer"), "42");
  });

  it("runs `lab doctor` and `lab explain` without triggering the set-up", async () => {
    assert.match(await lab("doctor", STACK), /^0 problems, /m);
    assert.match(await lab("explain", STACK, "flask-redis"), /^Fault: +none found$/m);
    assert.equal(existsSync(join(folder, ".dockernet", "machine")), false);
  });
});
