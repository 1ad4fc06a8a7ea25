import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { defaultPort, defaultSubnet } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { installPackage } from "../../support/package/built.ts";
import { sourceHere } from "../../support/package/examples.ts";
import { installPythonSdk, pythonToolchain } from "../../support/package/python/toolchain.ts";
import { NEWEST } from "../../support/released/releases.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { type TestStack, testStack } from "../../support/stacks/stack.ts";
import { objectsNamedLike, scratchFolder, uniqueName } from "../../support/workshop.ts";

const PROGRAM = fileURLToPath(new URL("../../support/package/python/__main__.py", import.meta.url));

describe("a Python program that uses the npm package's provider with the last release's SDK", function () {
  this.timeout(600_000); // The first run builds the Python toolchain.
  const name = uniqueName("test");
  const identity = { project: "python", stack: name };
  const port = defaultPort(identity, 0);
  const subnet = defaultSubnet(identity, 0);
  const token = randomBytes(12).toString("hex");
  let scratch: string;
  let stack: TestStack;

  before(async () => {
    scratch = scratchFolder();
    const folder = join(scratch, "program");
    const sdk = join(scratch, "sdk");
    const state = join(scratch, "state");
    for (const each of [folder, state]) mkdirSync(each);
    const [toolchain, { unpacked }] = await Promise.all([
      pythonToolchain(console.log),
      installPackage(scratch),
    ]);
    const released = join(scratch, "released.json");
    writeFileSync(
      released,
      await run("git", ["show", `${NEWEST.commit}:components/provider/schema.json`], {
        cwd: PROJECT,
      }),
    );
    await installPythonSdk(toolchain, released, sdk);
    await installPythonSdk(
      toolchain,
      join(unpacked, "dist", "provider", "schema.json"),
      join(scratch, "current"),
    );
    // Symlink the provider into a bin folder, as npm does for a package's executables.
    const bin = join(scratch, "bin");
    mkdirSync(bin);
    symlinkSync(
      join(unpacked, "dist", "provider", "main.js"),
      join(bin, "pulumi-resource-dockernet"),
    );
    copyFileSync(PROGRAM, join(folder, "__main__.py"));
    const plugins = { providers: [{ name: "dockernet", path: bin }] };
    writeFileSync(
      join(folder, "Pulumi.yaml"),
      JSON.stringify({ name: "python", runtime: "python", plugins }),
    );
    const envVars = {
      PULUMI_BACKEND_URL: `file://${state}`,
      PULUMI_CONFIG_PASSPHRASE: "test",
      PATH: [toolchain.folder, process.env.PATH].join(delimiter),
      PULUMI_PYTHON_CMD: toolchain.python,
      PYTHONPATH: sdk,
      NAME: name,
      SUBNET: subnet,
      TOKEN: token,
      WRONG: "no",
      PORT: String(port),
      ADDRESSES: [11, 12].map((host) => hostAddress(subnet, host)).join(" "),
      KEY: join(scratch, "id_ed25519"),
      IMAGES: JSON.stringify({
        nginx: await sourceHere("nginx"),
        node: await sourceHere("node"),
        redis: await sourceHere("redis"),
        web: await sourceHere("web"),
      }),
    };
    stack = testStack(
      await LocalWorkspace.createStack({ stackName: name, workDir: folder }, { envVars }),
    );
  });
  after(async () => {
    await stack?.destroy();
    assert.deepEqual(await made(), []);
  });

  /** Returns the Docker objects and SSH key files of the Python program that currently exist. */
  const made = async () => [
    ...(await objectsNamedLike(name)),
    ...["", ".pub"].map((end) => join(scratch, `id_ed25519${end}`)).filter(existsSync),
  ];

  it("shows the host names of nodes that do not exist yet in the first preview, and creates nothing", async () => {
    const { stdout, changeSummary } = await stack.preview();
    assert.deepEqual(Object.keys(changeSummary), ["create"], stdout);
    for (const node of ["node1", "node2"]) assert.match(stdout, new RegExp(`etcd-${node}@${node}`));
    assert.deepEqual(await made(), []);
  });

  it("gets an error that names an invalid argument but hides its secret value", async () => {
    const { workspace } = stack;
    const { envVars } = workspace;
    workspace.envVars = { ...envVars, WRONG: "yes" };
    const said = /'net' .*argument subnet: .*string.* secret/;
    await assert.rejects(stack.preview(), said).finally(() => {
      workspace.envVars = envVars;
    });
  });

  it("publishes nginx, starts etcd on two nodes, and a second preview shows no change", async () => {
    await stack.up();
    const page = await run("curl", ["-fsS", "--noproxy", "*", `http://127.0.0.1:${port}/`]);
    assert.match(page, /Welcome to nginx!/);
    const { clients, key, certkey, ...others } = await stack.outputs();
    const identity = Object.entries({
      cacert: others.cacert,
      cert: others.cert,
      key: certkey,
    }).flatMap(([option, output]) => {
      const file = join(scratch, `${option}.pem`);
      writeFileSync(file, output?.value, { mode: 0o600 });
      return [`--${option}`, file];
    });
    assert.equal(certkey?.secret, true);
    const urls = Object.entries<string>(clients?.value);
    assert.deepEqual(
      urls.map(([member]) => member),
      ["node1", "node2"],
    );
    for (const [, url] of urls) {
      const said = await run("curl", ["-fsS", "--noproxy", "*", ...identity, `${url}/health`]);
      assert.match(said, /"health":\s*"true"/);
    }
    assert.match(key?.value, /^-----BEGIN OPENSSH PRIVATE KEY-----/);
    assert.equal(key?.secret, true);
    await unchanged({ stack });
  });

  it("changes nothing when its SDK is regenerated from the current schema", async () => {
    const before = await made();
    stack.workspace.envVars = { ...stack.workspace.envVars, PYTHONPATH: join(scratch, "current") };
    await unchanged({ stack });
    await stack.up();
    assert.deepEqual(await made(), before);
  });

  it("refuses to replace the counter's volume, and keeps the count", async () => {
    const redis = (...words: string[]) =>
      run("docker", ["exec", `${name}-redis`, "redis-cli", ...words]);
    await redis("set", "hits", "7");
    await assert.rejects(stack.up({ replace: ["**::hits-hits"] }), /discardData/);
    await stack.up();
    assert.equal(await redis("get", "hits"), "7");
  });

  it("passes a secret label to the engine, and stores the label and the private key only encrypted", async () => {
    assert.equal(
      await run("docker", ["network", "inspect", "--format", "{{.Labels.token}}", name]),
      token,
    );
    const state = readFileSync(
      join(scratch, "state", ".pulumi", "stacks", "python", `${name}.json`),
      "utf8",
    );
    assert.ok(state.includes('"ciphertext"'));
    for (const secret of [token, "PRIVATE KEY"])
      assert.equal(state.includes(secret), false, secret);
  });
});
