import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { ComposeProject, Reachability, RemoteEngine } from "../../../components/index.ts";
import { parseNodeId } from "../../../components/internal/util/nodeId.ts";
import { run } from "../../../components/internal/util/run.ts";
import { conclusion } from "../../../lab/commands/terminal/results.ts";
import { isAsExpected, reachMatrix } from "../../../lab/commands/verify/matrix.ts";
import { verify } from "../../../lab/verify/checks/verify.ts";
import { Check, type CheckOf } from "../../../stacks/checks/kinds.ts";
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
import { expectNoStrayOverlayPackets } from "../../support/hosts/overlayPool.ts";
import { assertLessonOutput } from "../../support/lessons/shown.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("the app lab on practice nodes", function () {
  this.timeout(1_800_000);
  expectNoStrayOverlayPackets();
  const PAGE = "12.5-http-shop-proxy-1-page1";
  let lab: Environment;
  const onSecondNode = (...command: string[]) =>
    run("docker", ["exec", `dockernet-${lab.name}-docker-node2`, ...command]);

  before(async () => {
    Object.assign(process.env, await shopImagesHere());
    lab = await makeEnvironment();
    // The lesson's commands edit the settings file, so the file must have the lesson's exact text.
    const page = readFileSync(join(PROJECT, "docs/course/app.md"), "utf8");
    const [, settings] =
      /^```yaml\n# stacks\/Pulumi\.mine\.yaml\n([\s\S]*?)^```$/m.exec(page) ?? [];
    writeFileSync(
      join(PROJECT, "stacks", `Pulumi.${lab.name}.yaml`),
      settings ?? assert.fail("no settings"),
    );
    await lab.stack.up();
  });
  after(() => lab.remove());

  it("prints the output that docs/course/app.md shows for each command", () =>
    assertLessonOutput("app", lab));

  it("previews no changes after the lesson", () => unchanged(lab));

  it("captures a ping between two services when `lab capture` gets their service names", async () => {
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

  describe("with `reaches` and `blocked` expectations", () => {
    const REACHES = "12.3-reaches-shop-web-1-shop-db-1-6379";
    const BLOCKED = "12.4-blocked-shop-proxy-1-shop-db-1-6379";
    const overlay = (verb: string, container: string, ...options: string[]) =>
      onSecondNode("docker", "network", verb, ...options, "shop_back-overlay", container);
    const wrongPairs = async () =>
      (await reachMatrix(await lab.outputs(), ["app"]))
        .filter((pair) => !isAsExpected(pair))
        .map(({ from, to }) => [from, to].map((id) => parseNodeId(id).name));

    it("has no unexpected pair in the reachability matrix until the proxy is connected to the back network by hand", async () => {
      assert.deepEqual(await wrongPairs(), []);
      await overlay("connect", "shop-proxy-1");
      assert.deepEqual((await wrongPairs()).sort(), [
        ["shop-db-1", "shop-proxy-1"],
        ["shop-proxy-1", "shop-db-1"],
      ]);
      await overlay("disconnect", "shop-proxy-1");
    });

    it("advises only the disconnect when `lab recover` finds a link that was made by hand", async () => {
      await overlay("connect", "shop-proxy-1");
      const { foreign } = JSON.parse((await labCommand(lab, "recover", "--json")).stdout);
      await overlay("disconnect", "shop-proxy-1");
      assert.equal(foreign.length, 1, JSON.stringify(foreign));
      assert.match(foreign[0].fix, /docker network disconnect shop_back-overlay shop-proxy-1/);
    });

    it("warns in `lab verify` about an undeclared container on the database's network", async () => {
      const verified = () => labCommand(lab, "verify", "--json", "--only", "12.4");
      assert.equal((await verified()).stderr, "");
      const image = await onSecondNode("docker", "inspect", "--format={{.Image}}", "test13");
      await onSecondNode("docker", "run", "-d", "--name=relay", "--net=shop_back-overlay", image);
      const { code, stdout, stderr } = await verified();
      await onSecondNode("docker", "rm", "--force", "relay");
      assert.equal(code, 0);
      assert.ok(JSON.parse(stdout));
      assert.match(stderr, /docker network disconnect shop_back-overlay relay/);
    });

    it("fails the `reaches` check when the sender is disconnected from the network", async () => {
      await overlay("disconnect", "shop-web-1");
      assert.ok(failures(await lab.verify()).includes(REACHES));
      await explains(lab, REACHES, "container-network shop-web-1 shop_back-overlay");
      await overlay("connect", "shop-web-1", "--alias=web");
      await recovers(lab, 60_000);
    });

    it("fails `blocked` if the sender has a route through a container that forwards packets", async () => {
      const helpers = `
        inside() { pid=$(docker inspect -f '{{.State.Pid}}' $1); shift; nsenter -n -t $pid "$@"; }
        web=$(docker inspect -f '{{.NetworkSettings.Networks.shop_front.IPAddress}}' shop-web-1)
        back=$(docker network inspect -f '{{(index .IPAM.Config 0).Subnet}}' shop_back-overlay)
        inside shop-web-1 sysctl net.ipv4.ip_forward=1`;
      const changeRoute = (ipVerb: string, iptablesVerb: string) =>
        onSecondNode(
          "sh",
          "-ec",
          `${helpers}
          inside shop-web-1 iptables -t nat ${iptablesVerb} POSTROUTING -d $back -j MASQUERADE
          inside shop-proxy-1 ip route ${ipVerb} $back via $web`,
        );
      await changeRoute("add", "-A");
      assert.deepEqual(failures(await lab.verify()), [BLOCKED]);
      await explains(lab, BLOCKED, "leak-route shop-proxy-1 shop-db-1");
      await changeRoute("delete", "-D");
      await recovers(lab, 60_000);
    });

    it("fails the `blocked` check when the target does not listen on the port", async () => {
      const redis = (...words: string[]) =>
        run("docker", [
          "exec",
          `dockernet-${lab.name}-docker-node1`,
          "docker",
          "exec",
          "shop-db-1",
          "redis-cli",
          ...words,
        ]);
      await redis("config", "set", "port", "6380");
      assert.ok(failures(await lab.verify()).includes(BLOCKED));
      await explains(lab, BLOCKED, "listener-missing 6379 shop-db-1");
      await redis("-p", "6380", "config", "set", "port", "6379");
      await recovers(lab, 60_000);
    });

    it("probes a target that is given as an IP address, and fails a check that has no probe image", async () => {
      const outputs = await lab.outputs();
      const { name: _, ...check } = outputs.checks.find(
        ({ id }) => id === BLOCKED,
      ) as CheckOf<"reach">;
      const toNode = {
        ...check,
        to: { address: outputs.hosts["docker-node2"]?.address ?? assert.fail() },
        port: 22,
      };
      const fromDb = { ...toNode, from: check.to };
      const checks = [
        { ...toNode, expect: "open" },
        toNode,
        fromDb,
        { ...fromDb, port: 1 },
        { ...fromDb, images: {} },
      ];
      const results = await verify({
        hosts: outputs.hosts,
        checks: checks.map((each) => Check.parse(each)),
      });
      assert.deepEqual(
        results.map(({ passed }) => passed),
        [true, false, true, false, false],
      );
    });
  });

  it("fails all four checks of the proxy when its container is stopped", async () => {
    await onSecondNode("docker", "stop", "shop-proxy-1");
    assert.deepEqual(failures(await lab.verify()), [
      "12.1-ready-shop-proxy-1",
      "12.2-port-shop-proxy-1-80",
      "12.4-blocked-shop-proxy-1-shop-db-1-6379",
      PAGE,
    ]);
    await explains(lab, "12.1-ready-shop-proxy-1", "container-stopped shop-proxy-1");
    await onSecondNode("docker", "start", "shop-proxy-1");
    await recovers(lab, 60_000);
  });

  it("fails only the `http` check when the proxy answers with 502", async () => {
    const config = "/var/lib/dockernet/compose/shop/files/nginx.conf";
    await onSecondNode("sed", "-i", "s/web:5000/web:5001/", config);
    await onSecondNode("docker", "restart", "shop-proxy-1");
    const results = await lab.verify();
    assert.deepEqual(failures(results), [PAGE]);
    assert.match(`${results.find(({ passed }) => !passed)?.actual}`, /502/);
    assert.doesNotMatch(conclusion(lab.name, results), /lab recover/);
  });

  it("fails the port check when the service listens only on loopback, although Docker's proxy accepts the connection", async () => {
    const config = "/var/lib/dockernet/compose/shop/files/nginx.conf";
    await onSecondNode("sed", "-i", "s/listen 80/listen 127.0.0.1:80/", config);
    await onSecondNode("docker", "restart", "shop-proxy-1");
    assert.deepEqual(failures(await lab.verify()), ["12.2-port-shop-proxy-1-80", PAGE]);
    await explains(lab, "12.2-port-shop-proxy-1-80", "listener-address 127.0.0.1");
  });

  it("keeps the application's containers when `lab recover` cannot repair them", async () => {
    const ids = () => onSecondNode("docker", "ps", "--quiet", "--filter", "name=shop-");
    const before = await ids();
    assert.equal((await labCommand(lab, "recover", "--yes")).code, 1);
    assert.equal(await ids(), before);
  });

  it("deploys a ComposeProject (with a build and a mounted file) and a Reachability from another stack through a RemoteEngine", async () => {
    const {
      address,
      hostKey,
      keyFile = "",
    } = (await lab.outputs()).hosts["docker-node2"] ?? assert.fail();
    const key = resolve(PROJECT, keyFile);
    const connection = { host: address, hostKey, privateKey: readFileSync(key, "utf8") };
    await onSecondNode(
      "sh",
      "-c",
      "docker tag $(docker inspect --format '{{.Image}}' test13) busybox-here",
    );
    const model = {
      services: { reader: { build: ".", init: true, volumes: ["./mounted:/mounted:ro"] } },
    };
    const file = writeProject(
      model,
      { Dockerfile: "FROM busybox-here\nCOPY built /\n", built: "a", mounted: "b" },
      "remote",
    );
    const program = async () => {
      const engine = new RemoteEngine("node2", { host: { kind: "ssh", connection, keyFile: key } });
      new ComposeProject("remote", { files: [file] }, engine.options);
      const ends = { from: "test13", to: "shop-web-1", port: 5000, image: "busybox-here" };
      new Reachability("apart", { ...ends, expect: "blocked" }, engine.options);
    };
    const stack = await inlineStack("remote", "remote", scratchFolder());
    await stack.up({ program });
    assert.equal(
      await onSecondNode("docker", "exec", "remote-reader-1", "cat", "/built", "/mounted"),
      "ab",
    );
    await unchanged({ stack }, { program });
    await stack.destroy();
    assert.equal(await onSecondNode("ls", "/var/lib/dockernet/compose"), "shop");
  });

  it("restores a mounted file that was deleted from the node, and recreates the service that mounts the file", async () => {
    await onSecondNode("rm", "/var/lib/dockernet/compose/shop/files/nginx.conf");
    await lab.stack.up();
    await recovers(lab, 60_000);
    await unchanged(lab);
  });
});
