import assert from "node:assert/strict";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
import { defaultPort, defaultSubnet } from "../../components/lib/util/identity.ts";
import { run } from "../../components/lib/util/run.ts";
import { runOrUndefined } from "../../toolchain/run.ts";
import { naming } from "../support/assertions.ts";
import { type ExampleProgram, sourceHere, writeExamples } from "../support/package/examples.ts";
import { templateFromTarball, writeModule, writeProject } from "../support/package/installed.ts";
import { unchanged } from "../support/stacks/previews.ts";
import { type TestStack, testStack } from "../support/stacks/stack.ts";
import { pathWithoutGnu } from "../support/withoutGnu.ts";
import { objectsNamedLike, scratchFolder, uniqueName } from "../support/workshop.ts";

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
  const name = uniqueName("test");
  const identity = { project: "package", stack: name };
  const port = defaultPort(identity, 0);
  let scratch: string;
  let module: string;
  let project: string;
  let env: Record<string, string>;

  before(async () => {
    scratch = scratchFolder();
    module = join(scratch, "module");
    project = join(scratch, "project");
    env = {
      PULUMI_BACKEND_URL: `file://${scratch}`,
      PULUMI_CONFIG_PASSPHRASE: "test",
      NAME: name,
      SUBNET: defaultSubnet(identity, 0),
      PORT: String(port),
      SOURCE: JSON.stringify(await sourceHere("nginx")),
    };
    await templateFromTarball(project, name);
    writeModule(module);
    symlinkSync(join(project, "node_modules"), join(module, "node_modules"));
  });

  /** Returns the Docker objects and network namespaces of this test that still exist. */
  const left = async () => {
    const namespaces = (await run("ip", ["netns", "list"]))
      .split("\n")
      .filter((each) => each.includes(name));
    return [...(await objectsNamedLike(name)), ...namespaces];
  };
  const stackIn = async (
    workDir: string,
    stackName: string,
    more: Record<string, string> = {},
  ): Promise<TestStack> =>
    testStack(
      await LocalWorkspace.createStack({ stackName, workDir }, { envVars: { ...env, ...more } }),
    );
  const fetched = (at: number) =>
    run("curl", ["-fsS", "--noproxy", "*", `http://127.0.0.1:${at}/`]);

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
      assert.match(await fetched(port), /I have been seen 1 times/);
      await unchanged({ stack });
    });
  });

  describe("assembled from the TypeScript examples in the reference docs", () => {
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
        assert.doesNotMatch(error.message, /error serializing|probeStep/);
        return naming("store-proxy-1 reaches", "store-db-1", "store_back")(error);
      });
    });
  });
});
