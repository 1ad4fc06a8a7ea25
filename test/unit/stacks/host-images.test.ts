import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { filesIn } from "../../../stacks/environment/images.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { usesLocalEngine } from "../../../stacks/settings/hostNeeds.ts";
import { withRecordedImages } from "../../../stacks/settings/recordedImages.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { HOST_KEY as hostKey } from "../../support/hosts/hostKey.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { buildWithMocks } from "../built.ts";

describe("the container images for the user's own hosts", () => {
  const keyFile = join(scratchFolder(), "key");
  const hosts = [1, 2].map((number) => ({
    name: `node${number}`,
    address: `10.0.0.${number}`,
    hostKey,
    keyFile,
  }));
  const raw = (settings: object) =>
    Object.fromEntries(
      Object.entries({ hosts, ...settings }).map(([key, value]) => [key, JSON.stringify(value)]),
    );

  before(() => execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]));

  const cases: readonly (readonly [
    settings: object,
    state: readonly string[],
    isLocal: boolean,
  ])[] = [
    [{}, [], false],
    [{}, ["HostImage"], false],
    [{}, ["ImageCopy"], true],
    [{}, ["ImageCopy", "PracticeNode"], false],
    [{ labs: ["etcd"] }, ["ImageCopy"], false],
    [{ hostImages: { copy: true } }, ["HostImage"], true],
    [{ hostImages: { copy: false } }, ["ImageCopy"], false],
    [{ hostImages: { debian: "registry.example:5000/debian:12" } }, ["ImageCopy"], false],
    [{ hosts: [], hostImages: { copy: false } }, [], true],
  ];
  for (const [settings, components, isLocal] of cases) {
    it(`need ${isLocal ? "a" : "no"} local engine with ${JSON.stringify(settings)} and the state [${components}]`, () => {
      const config = parseConfig(
        { project: "dockernet", stack: "vms" },
        raw({ labs: ["overlay"], ...settings }),
      );
      const state = components.map((component) => ({
        urn: "",
        type: `dockernet:index:${component}`,
      }));
      assert.equal(usesLocalEngine(withRecordedImages(config, state)), isLocal);
    });
  }

  it("are set up once per host, whatever the lab order or local image source", async () => {
    const scripts = async (labs: readonly string[], origin: string) => {
      const { seen } = await buildWithMocks(
        "vms",
        raw({ labs, counter: { host: "node1" } }),
        origin,
      );
      const images = seen.filter(({ name }) => name.includes("-image@"));
      return images.map(({ name, inputs }) => [name.split("-image@")[0], inputs.stdin]).sort();
    };
    const first = await scripts(["swarm", "counter"], "debian");
    assert.deepEqual(
      first.map(([name]) => name),
      ["redis-node1", "tiny-node1", "tiny-node2", "web-node1", "web-node2"],
    );
    assert.deepEqual(await scripts(["counter", "swarm"], "official"), first);
  });

  it("have the same build context despite file modes, line endings and stray files", () => {
    const original = join(PROJECT, "images", "web");
    const clone = scratchFolder();
    cpSync(original, clone, { recursive: true });
    const app = join(clone, "app.py");
    writeFileSync(app, readFileSync(app, "utf8").replaceAll("\n", "\r\n"));
    chmodSync(app, 0o700);
    for (const stray of [".DS_Store", "app.py~"]) writeFileSync(join(clone, stray), "stray");
    mkdirSync(join(clone, "__pycache__"), { recursive: true });
    assert.deepEqual(Object.keys(filesIn(clone)).sort(), ["Dockerfile", "app.py"]);
    assert.deepEqual(filesIn(clone), filesIn(original));
  });
});
