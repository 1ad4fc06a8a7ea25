import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { naming } from "../../support/assertions.ts";
import { type ExampleProgram, writeExamples } from "../../support/package/examples.ts";
import { writeProject } from "../../support/package/installed.ts";
import { packageUserOfSuite } from "../../support/package/user.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";

describe("a program of the TypeScript examples in the reference docs, with the npm package", function () {
  this.timeout(600_000);
  const { name, identity, module, left, stackIn, fetched } = packageUserOfSuite();
  let stack: TestStack;
  let examples: ExampleProgram;
  const links = async () => {
    const all: { ifname: string }[] = JSON.parse(await run("ip", ["-j", "link", "show"]));
    return all.map(({ ifname }) => ifname).filter((each) => each === examples.made);
  };

  before(async () => {
    const workDir = join(module, "examples");
    examples = await writeExamples(workDir, join(module, "node_modules", "dockernet"), identity);
    const peer = `${examples.parent.slice(0, 14)}p`;
    await run("ip", ["link", "add", examples.parent, "type", "veth", "peer", "name", peer]);
    writeProject(workDir, "index.ts");
    stack = await stackIn(workDir, `${name}-examples`);
  });
  after(async () => {
    await stack.destroy();
    await runOrUndefined("ip", ["link", "delete", examples.parent]);
    assert.deepEqual([await left(), await links()], [[], []]);
  });

  it("creates each component, and a second preview shows no change", async () => {
    await stack.up();
    const { resources } = (await stack.exportStack()).deployment as {
      readonly resources: { readonly type: string }[];
    };
    const types = new Set(resources.map(({ type }) => type));
    // HostScript is not a component resource, so its type is not in the state.
    const classes = examples.components.filter((component) => component !== "HostScript");
    assert.deepEqual(
      classes.filter((component) => !types.has(`dockernet:index:${component}`)),
      [],
    );
    assert.match(await fetched(examples.web), /Welcome to nginx!/);
    assert.match(await fetched(examples.hits), /I have been seen 1 times/);
    assert.deepEqual(await links(), [examples.made]);
    await unchanged({ stack });
  });

  it("fails the update when the proxy joins the database's network and so breaks the declared isolation", async () => {
    const file = join(module, "examples", "store.yaml");
    const store = JSON.parse(readFileSync(file, "utf8"));
    store.services.proxy.networks.push("back");
    writeFileSync(file, JSON.stringify(store));
    await assert.rejects(stack.up(), (error: Error) => {
      assert.doesNotMatch(error.message, /error serializing|reachability\/plan/);
      return naming("store-proxy-1 reaches", "store-db-1", "store_back")(error);
    });
  });
});
