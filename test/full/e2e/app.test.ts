import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { ComposeProject, RemoteEngine } from "../../../components/index.ts";
import { run } from "../../../components/lib/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { writeProject } from "../../support/compose/projects.ts";
import { shopImagesHere } from "../../support/compose/shop.ts";
import {
  type Environment,
  explains,
  failures,
  makeEnvironment,
  recovers,
} from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { shownAsPrinted } from "../../support/lessons/shown.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("the lab app on practice nodes", function () {
  this.timeout(1_800_000);
  let lab: Environment;
  const onSecondNode = (...command: string[]) =>
    run("docker", ["exec", `dockernet-${lab.name}-docker-node2`, ...command]);

  before(async () => {
    Object.assign(process.env, await shopImagesHere());
    lab = await makeEnvironment();
    // Commands of the page edit the file, so it has to be the page's.
    const page = readFileSync(join(PROJECT, "docs/course/app.md"), "utf8");
    const [, settings] = /^```yaml\n# stacks\/Pulumi\.mine\.yaml\n([\s\S]*?)^```$/m.exec(page) ?? [];
    writeFileSync(join(PROJECT, "stacks", `Pulumi.${lab.name}.yaml`), settings ?? assert.fail("no settings"));
    await lab.stack.up();
  });
  after(() => lab.remove());

  it("docs/course/app.md shows what its commands print", () => shownAsPrinted("app", lab));

  it("shows no change in a preview afterwards", () => unchanged(lab));

  it("captures a packet between two services, by their names", async () => {
    const { stdout, stderr } = await labCommand(
      lab,
      "capture",
      "web",
      "db",
      "--ping",
      "--filter",
      "icmp",
      "--count",
      "1",
    );
    assert.match(stdout, /shop-web-1.*\n(.*\n)*.*shop-db-1/, stderr);
  });

  it("fails both checks of a service that is stopped", async () => {
    await onSecondNode("docker", "stop", "shop-proxy-1");
    assert.deepEqual(failures(await lab.verify()), ["12.1-ready-shop-proxy-1", "12.2-port-shop-proxy-1-80"]);
    await explains(lab, "12.1-ready-shop-proxy-1", "container-stopped shop-proxy-1");
    await onSecondNode("docker", "start", "shop-proxy-1");
    await recovers(lab, 60_000);
  });

  it("fails the check of a port if its service listens elsewhere, although the engine's proxy accepts the connection", async () => {
    const config = "/var/lib/dockernet/compose/shop/files/nginx.conf";
    await onSecondNode("sed", "-i", "s/listen 80/listen 127.0.0.1:80/", config);
    await onSecondNode("docker", "restart", "shop-proxy-1");
    assert.deepEqual(failures(await lab.verify()), ["12.2-port-shop-proxy-1-80"]);
    await explains(lab, "12.2-port-shop-proxy-1-80", "listener-address 127.0.0.1");
  });

  it("keeps the application's containers in a recovery that cannot repair them", async () => {
    const ids = () => onSecondNode("docker", "ps", "--quiet", "--filter", "name=shop-");
    const before = await ids();
    assert.equal((await labCommand(lab, "recover", "--yes")).code, 1);
    assert.equal(await ids(), before);
  });

  it("runs a ComposeProject of another stack on a RemoteEngine, with a build and a mounted file", async () => {
    const { address, hostKey, keyFile = "" } = (await lab.outputs()).hosts["docker-node2"] ?? assert.fail();
    const key = resolve(PROJECT, keyFile);
    const connection = { host: address, hostKey, privateKey: readFileSync(key, "utf8") };
    await onSecondNode("sh", "-c", "docker tag $(docker inspect --format '{{.Image}}' test13) busybox-here");
    const model = { services: { reader: { build: ".", init: true, volumes: ["./mounted:/mounted:ro"] } } };
    const file = writeProject(
      model,
      { Dockerfile: "FROM busybox-here\nCOPY built /\n", built: "a", mounted: "b" },
      "remote",
    );
    const program = async () => {
      const engine = new RemoteEngine("node2", { host: { kind: "ssh", connection, keyFile: key } });
      new ComposeProject("remote", { files: [file] }, engine.options);
    };
    const stack = await inlineStack("remote", "remote", scratchFolder());
    await stack.up({ program });
    assert.equal(await onSecondNode("docker", "exec", "remote-reader-1", "cat", "/built", "/mounted"), "ab");
    await unchanged({ stack }, { program });
    await stack.destroy();
    assert.equal(await onSecondNode("ls", "/var/lib/dockernet/compose"), "shop");
  });

  it("copies a mounted file again that was removed from the node, and replaces its service", async () => {
    await onSecondNode("rm", "/var/lib/dockernet/compose/shop/files/nginx.conf");
    await lab.stack.up();
    await recovers(lab, 60_000);
    await unchanged(lab);
  });
});
