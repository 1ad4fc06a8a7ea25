import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { installPackage } from "../../support/package/built.ts";
import { writeProject } from "../../support/package/installed.ts";
import { installStock, NODE_20 } from "../../support/stock.ts";
import { scratchFolder } from "../../support/workshop.ts";

/** Ends a program that runs away, before the other tests lose their memory. */
const MEMORY_BYTES = 2 * 1024 ** 3;

const PREAMBLE = `import * as pulumi from "@pulumi/pulumi";
import { BridgeNetwork, HostScript } from "dockernet";

await pulumi.log.info("node-" + process.versions.node);
`;

describe("a program of the package on Node.js 20", function () {
  this.timeout(300_000);
  let folder: string;
  let env: Record<string, string>;

  /** Previews a program, and returns the output also if the preview fails. */
  async function preview(text: string): Promise<string> {
    writeFileSync(join(folder, "index.js"), PREAMBLE + text);
    const command = `prlimit --data=${MEMORY_BYTES} pulumi preview 2>&1; echo "exit code $?"`;
    const printed = await run("sh", ["-c", command], { cwd: folder, env });
    assert.ok(printed.includes(`node-${NODE_20.node}`), printed);
    return printed;
  }

  before(async () => {
    ({ program: folder } = await installPackage(scratchFolder()));
    writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
    writeProject(folder, "index.js");
    env = {
      PATH: [await installStock(NODE_20), process.env.PATH].join(delimiter),
      PULUMI_BACKEND_URL: `file://${scratchFolder()}`,
      PULUMI_CONFIG_PASSPHRASE: "",
    };
    await run("pulumi", ["stack", "init", "test"], { cwd: folder, env });
  });

  it("prints an asynchronous refusal that many outputs wait for", async () => {
    const printed = await preview(`
      let networkName = pulumi.output("node20").apply(async (name) => {
        await new Promise((resolve) => setTimeout(resolve, 100));
        throw new pulumi.RunError("refused-" + name);
      });
      for (let link = 0; link < 30; link += 1) networkName = networkName.apply((name) => name);
      new BridgeNetwork("net", { networkName });`);
    assert.match(printed, /refused-node20/);
    assert.doesNotMatch(printed, /exit code 0$/);
  });

  it("prints an asynchronous refusal in a program that has a script and no component", async () => {
    writeFileSync(join(folder, "idle.sh"), "check() { :; }\nup() { :; }\ndown() { :; }\n");
    const printed = await preview(`
      const script = new URL("idle.sh", import.meta.url);
      const { command } = new HostScript("idle", { script, variables: {} });
      export let result = command.urn.apply(async () => {
        await new Promise((resolve) => setTimeout(resolve, 100));
        throw new pulumi.RunError("refused-" + script.protocol);
      });
      for (let link = 0; link < 30; link += 1) result = result.apply((known) => known);`);
    assert.match(printed, /refused-file:/);
    assert.doesNotMatch(printed, /exit code 0$/);
  });

  it("can still serialize a function, as a dynamic provider does", async () => {
    const printed = await preview(`
      const network = new BridgeNetwork("net", { networkName: "node20" });
      await new Promise((resolve) => network.urn.apply(resolve));
      const captured = 42;
      const { text } = await pulumi.runtime.serializeFunction(() => captured);
      await pulumi.log.info("serialized-" + text.includes("42"));`);
    assert.match(printed, /serialized-true/);
  });
});
