import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
import { run } from "../../../components/internal/util/run.ts";
import { builtImage } from "../../../stacks/environment/images.ts";
import { imagesFrom } from "../../support/images/origin.ts";
import { installPackage } from "../../support/package/built.ts";
import { sourceHere } from "../../support/package/examples.ts";
import { moduleFromGit, templateFromTarball } from "../../support/package/installed.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { type TestStack, testStack } from "../../support/stacks/stack.ts";
import { objectsNamedLike, workshop } from "../../support/workshop.ts";

const COMPONENTS = new URL("../../../components/", import.meta.url);

/**
 * Returns the example code in a component's doc comment. The examples use no explicit ordering of
 * resources.
 */
const exampleOf = (file: string): string =>
  (
    /```ts\n(.*?) \* ```/s.exec(readFileSync(new URL(file, COMPONENTS), "utf8"))?.[1] ?? ""
  ).replaceAll(/^ \* ?/gm, "");

/** Replaces each `from` in the text with its `to`, and fails if the text lacks a `from`. */
const changed = (
  text: string,
  ...texts: readonly (readonly [from: string, to: string])[]
): string =>
  texts.reduce((before, [from, to]) => {
    assert.ok(before.includes(from), `the example has no ${from}`);
    return before.replaceAll(from, to);
  }, text);

/**
 * Returns unique names and a folder for a test program, and functions that write the program and
 * create its stack.
 */
function project() {
  const { name, subnet, work } = workshop("dockernet-example");
  const block = subnet.replace("0/24", "");
  const workDir = join(work, "project");
  const write = (source: string) => writeFileSync(join(workDir, "index.ts"), source);
  const begin = async (install: typeof templateFromTarball, source: string) => {
    await install(workDir, "example");
    write(source);
    const envVars = { PULUMI_BACKEND_URL: `file://${work}`, PULUMI_CONFIG_PASSPHRASE: "test" };
    return testStack(await LocalWorkspace.createStack({ stackName: "test", workDir }, { envVars }));
  };
  return { name, work, workDir, block, begin, write };
}

describe("the OverlayNetwork doc example (practice nodes, etcd, engines, a network and containers), as an ES module installed from git", function () {
  this.timeout(900_000);
  const { name, work, workDir, block, begin, write } = project();
  const nodes = [`${name}-1`, `${name}-2`] as const;
  let stack: TestStack;
  let text = "";
  let image = "";
  const atIndex = (index: 0 | 1, ...command: string[]) =>
    run("docker", ["exec", nodes[index], "docker", ...command]);

  before(async () => {
    const [node, tiny] = await Promise.all([sourceHere("node"), sourceHere("tiny")]);
    image = JSON.stringify(tiny);
    text = changed(
      exampleOf("overlay/OverlayNetwork.ts"),
      ['dockernet.packagedImage("node")', JSON.stringify(node)],
      ['dockernet.packagedImage("box")', image],
      ['networkName: "lan"', `networkName: "${name}"`],
      ['"node1", "node2"', nodes.map((each) => `"${each}"`).join()],
      [".keys/", `${work}/keys/`],
      ["192.168.174.", block],
    );
    stack = await begin(moduleFromGit, text);
  });
  after(() => stack.destroy());

  it("installs identical files from git and from the tarball", async () => {
    const { unpacked } = await installPackage(work);
    const fromGit = join(workDir, "node_modules", "dockernet");
    assert.equal(await run("diff", ["--recursive", fromGit, unpacked]), "");
  });

  it("deploys in a single update, and then previews no changes", async () => {
    await stack.up();
    await unchanged({ stack });
  });

  it("previews a new etcd flag as an update of the members, without any replacement", async () => {
    const flags = changed(text, [
      "{ members }",
      '{ members, flags: { "snapshot-count": "5000" } }',
    ]);
    write(flags);
    const { changeSummary } = await stack.preview();
    assert.equal(changeSummary.update, 3); // Two members, and the resource that waits for quorum.
    assert.equal(changeSummary.replace, undefined);
  });

  it("recreates the containers when their image changes, and then previews no changes", async () => {
    const context = join(work, "other");
    mkdirSync(context);
    writeFileSync(join(context, "Dockerfile"), "ARG BASE\nFROM $BASE\nLABEL other=yes\n");
    const base = builtImage("tiny", imagesFrom());
    const other = changed(text, [image, JSON.stringify({ repository: name, context, base })]);
    write(other);
    await stack.up();
    for (const index of [0, 1] as const) {
      const label = '{{index .Config.Labels "other"}}';
      assert.equal(await atIndex(index, "inspect", "--format", label, `on-${nodes[index]}`), "yes");
    }
    await unchanged({ stack });
  });

  it("leaves no container, network or volume after a destroy", async () => {
    await stack.destroy();
    assert.deepEqual(await objectsNamedLike(name), []);
  });
});

describe("the SwarmService doc example on a practice node, as CommonJS installed from the tarball", function () {
  this.timeout(900_000);
  const { name, work, block, begin } = project();
  let stack: TestStack;
  let text = "";

  before(async () => {
    const [node, nginx] = await Promise.all([sourceHere("node"), sourceHere("nginx")]);
    const host = `
      import * as dockernet from "dockernet";
      const { networkName: lan } = new dockernet.BridgeNetwork("lan", { networkName: "${name}", subnet: "${block}0/24" });
      const userKey = new dockernet.SshKey("key", { file: "${work}/keys/id_ed25519" });
      const { imageId } = new dockernet.ServiceImage("node", { source: ${JSON.stringify(node)} });
      const args = { containerName: "${name}", image: imageId, network: lan, address: "${block}11", userKey };
      const manager = new dockernet.PracticeNode("node1", args).host;
      const here = new dockernet.ServiceImage("nginx", { source: ${JSON.stringify(nginx)} }).imageId;
      const { imageId: image } = new dockernet.ImageCopy("nginx", { image: here, host: manager });`;
    const example = changed(
      exampleOf("swarm/SwarmService.ts"),
      ['{ kind: "ssh", connection }', "manager"],
      ['image: "nginx:1.30-alpine"', "image"],
    );
    text = `${host}\n${example}`;
    stack = await begin(templateFromTarball, text);
  });
  after(() => stack.destroy());

  it("serves the nginx page after the first update, and then previews no changes", async () => {
    await stack.up();
    assert.match(
      await run("curl", ["-fsS", "--noproxy", "*", `http://${block}11:8080/`]),
      /Welcome to nginx!/,
    );
    await unchanged({ stack });
  });

  it("leaves no container, network or volume after a destroy", async () => {
    await stack.destroy();
    assert.deepEqual(await objectsNamedLike(name), []);
  });
});
