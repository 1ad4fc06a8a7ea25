import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { defaultSubnet } from "../../components/internal/util/identity.ts";
import { run } from "../../components/internal/util/run.ts";
import { sourceHere } from "../support/package/examples.ts";
import { writeProject } from "../support/package/installed.ts";
import { packageUserOfSuite } from "../support/package/user.ts";
import { unchanged } from "../support/stacks/previews.ts";
import type { TestStack } from "../support/stacks/stack.ts";
import { pathWithoutGnu } from "../support/withoutGnu.ts";

/**
 * A Pulumi program that runs nginx with a published port. It reads machine-specific values from
 * environment variables.
 */
const NGINX = `
import { BridgeNetwork, Container, ServiceImage } from "dockernet";
const { NAME, SUBNET, PORT, SOURCE } = process.env;
const network = new BridgeNetwork("net", { networkName: NAME, subnet: SUBNET });
const { imageId } = new ServiceImage("nginx", { source: JSON.parse(SOURCE) });
new Container("web", {
  containerName: NAME,
  image: imageId,
  network: network.networkName,
  publish: { port: Number(PORT), containerPort: 80 },
  healthcheck: "wget -q -O /dev/null http://127.0.0.1:80/ || curl -fsS -o /dev/null http://127.0.0.1:80/",
  capabilities: ["CHOWN", "DAC_OVERRIDE", "NET_BIND_SERVICE", "SETGID", "SETUID"],
});
`;

describe("a user's program that uses the npm package", function () {
  this.timeout(600_000);
  const { name, identity, port, module, project, env, left, stackIn, fetched } =
    packageUserOfSuite();

  it("includes an executable provider whose schema fixes the Python package name as pulumi_dockernet", async () => {
    const printed = await run(
      "pulumi",
      ["package", "get-schema", "./node_modules/.bin/pulumi-resource-dockernet"],
      {
        cwd: module,
        env,
      },
    );
    assert.equal(JSON.parse(printed).language.python.packageName, "pulumi_dockernet");
  });

  describe("as an ES module", () => {
    let stack: TestStack;

    before(async () => {
      writeFileSync(join(module, "index.js"), NGINX);
      writeProject(module, "index.js");
      stack = await stackIn(module, name);
    });
    after(async () => {
      await stack.destroy();
      assert.deepEqual(await left(), []);
    });

    it("publishes nginx, and a second preview shows no change", async () => {
      await stack.up();
      assert.match(await fetched(port), /Welcome to nginx!/);
      await unchanged({ stack });
    });
  });

  describe("created from the template (TypeScript, CommonJS), with no GNU tools on PATH", () => {
    let stack: TestStack;

    before(async () => {
      const [redis, web] = await Promise.all([sourceHere("redis"), sourceHere("web")]);
      const program = join(project, "index.ts");
      const text = readFileSync(program, "utf8")
        .replace('{ reference: "redis:7.2-alpine" }', JSON.stringify(redis))
        .replace(
          'packagedImage("web")',
          `packagedImage("web", "${"base" in web ? web.base : assert.fail()}")`,
        );
      writeFileSync(program, text);
      stack = await stackIn(project, "dev", { PATH: pathWithoutGnu() });
      await stack.setAllConfig({
        port: { value: String(port) },
        subnet: { value: defaultSubnet(identity, 0) },
      });
    });
    after(async () => {
      await stack.destroy();
      assert.deepEqual(await left(), []);
    });

    it("counts visits, and a second preview shows no change", async () => {
      await stack.up();
      // The first run has checked the program's types.
      stack.workspace.envVars.PULUMI_NODEJS_TRANSPILE_ONLY = "true";
      assert.match(await fetched(port), /I have been seen 1 times/);
      await unchanged({ stack });
    });
  });
});
