import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { localHostSession } from "../../../lab/hosts/sessions.ts";
import { liveModel } from "../../../lab/teach/picture/liveModel.ts";
import type { Model } from "../../../lab/teach/picture/model.ts";
import type { UndeclaredAttachment } from "../../../lab/verify/findings/undeclared.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { naming } from "../../support/assertions.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { sharedEnvironment } from "../../support/environment/singleHost.ts";

describe("lab graph", function () {
  this.timeout(120_000);
  let environment: Environment;
  const name = (base: string) => `dockernet-${environment.name}-${base}`;
  const look = async () => liveModel(environment.name, await environment.outputs());
  const find = (model: Model, id: string) =>
    [...model.nodes, ...model.links].find((part) => part.id === id);
  const cable = (base: string, network: string) =>
    `veth:container:${name(base)}->network:${network}`;

  beforeEach(async () => {
    environment = await sharedEnvironment();
  });

  it("shows the addresses, veth pairs and bridges that the engine and the kernel report", async () => {
    const model = await look();
    const broken = [...model.nodes, ...model.links].filter(({ state }) => state !== "up");
    assert.deepEqual(
      broken.map(({ id, state }) => [id, state]),
      [],
    );
    const containers = await localHostSession().containers();
    const networks = await localHostSession().networks();
    const { live } = find(model, cable("peer5", name("bridge-net"))) ?? {
      live: {} as Record<string, string>,
    };
    assert.equal(live.fromAddress, containers.get(name("peer5"))?.addresses[name("bridge-net")]);
    assert.ok(live.fromAddress);
    const ports = await run("ip", [
      "-o",
      "link",
      "show",
      "master",
      networks.get(name("bridge-net"))?.bridge ?? "",
    ]);
    assert.match(ports, new RegExp(`: ${live.toInterface}@`));
    assert.match(live.rxPackets ?? "", /^\d+$/);
    assert.equal(find(model, "network:bridge")?.live.gateway, networks.get("bridge")?.gateway);
    assert.equal(model.checks.length, (await environment.outputs()).checks.length);
  });

  it("marks stopped, missing and unexpected objects, and the link on which a check fails", async () => {
    const network = name("ports-net");
    const stranger = name("stranger");
    const labels = Object.entries({
      "dockernet.project": "dockernet",
      "dockernet.stack": environment.name,
    });
    const flags = labels.flatMap(([key, value]) => ["--label", `${key}=${value}`]);
    const image = (
      await run("docker", ["inspect", "--format", "{{.Image}}", name("test5")])
    ).trim();
    await run("docker", ["stop", "--time", "0", name("peer6")]);
    await run("docker", ["rm", "--force", name("web")]);
    await run("docker", [
      "run",
      "--detach",
      "--name",
      stranger,
      "--network",
      network,
      ...flags,
      image,
      "sleep",
      "600",
    ]);
    try {
      const model = await look();
      assert.equal(find(model, `container:${name("peer6")}`)?.state, "down");
      assert.equal(find(model, cable("peer6", name("bridge-net")))?.state, "down");
      assert.equal(find(model, `container:${name("web")}`)?.state, "missing");
      const port = model.nodes.find(({ kind }) => kind === "port");
      assert.equal(port?.state, "down");
      assert.ok(
        find(model, `publish:${port?.id}->container:${name("web")}`)?.failed.includes("6.2-http"),
      );
      assert.equal(find(model, `container:${stranger}`)?.state, "unexpected");
      assert.equal(find(model, cable("stranger", network))?.state, "unexpected");
      assert.equal(find(model, `container:${name("peer5")}`)?.state, "up");
      // The packet counter is above zero because the checks have already sent packets.
      assert.ok(Number(find(model, cable("peer5", name("bridge-net")))?.live.txPackets) > 0);
      const args = ["--live", "--lab", "ports", "--format", "dot"];
      const { code, stdout, stderr } = await labCommand(environment, "graph", ...args);
      assert.equal(code, 1);
      assert.match(stdout, /failed: 6\.2-published/);
      naming(name("web"), "6.2-published")({ message: stderr });
      const advisedCheck = /npx lab explain \S+ (\S+)/.exec(stderr)?.[1] ?? assert.fail(stderr);
      assert.equal((await labCommand(environment, "explain", advisedCheck)).code, 1);
    } finally {
      await run("docker", ["rm", "--force", stranger]);
      await environment.stack.up({ refresh: true });
    }
  });

  it("marks an unrelated container and a manual network connection as undeclared, and a destroy refuses and names that container", async () => {
    const network = name("ports-net");
    const visitor = name("visitor");
    const image = await run("docker", ["inspect", "--format", "{{.Image}}", name("test5")]);
    await run("docker", [
      "run",
      "--detach",
      "--name",
      visitor,
      "--network",
      network,
      image,
      "sleep",
      "600",
    ]);
    await run("docker", ["network", "connect", network, name("peer5")]);
    try {
      const { nodes, links } = await look();
      assert.deepEqual(
        [...nodes, ...links]
          .filter(({ state }) => state === "undeclared")
          .map(({ id }) => id)
          .sort(),
        [`container:${visitor}`, cable("peer5", network), cable("visitor", network)],
      );
      const { code, stdout } = await labCommand(environment, "inspect", "--json");
      const found = JSON.parse(stdout)[0].undeclared.map(
        ({ container, isForeign }: UndeclaredAttachment) => [container, isForeign],
      );
      assert.deepEqual([code, ...found.sort()], [1, [name("peer5"), false], [visitor, true]]);

      const before = await environment.objects();
      const destroy = ["pulumi", "destroy", "--stack", environment.name, "--yes", "--skip-preview"];
      await assert.rejects(
        run("npx", destroy, { cwd: PROJECT, env: environment.env }),
        ({ stderr }) =>
          naming(`docker network disconnect ${network} ${visitor}`)({ message: stderr }),
      );
      assert.deepEqual(await environment.objects(), before);
    } finally {
      await run("docker", ["rm", "--force", visitor]);
      await run("docker", ["network", "disconnect", network, name("peer5")]);
    }
  });

  it("draws the graph from the Pulumi state alone when no engine is reachable", async () => {
    const env = { ...environment.env, DOCKER_HOST: "unix:///nowhere" };
    const drawn = await run("lab", ["graph", environment.name, "--format", "mermaid"], {
      cwd: PROJECT,
      env,
    });
    assert.match(drawn, /^flowchart LR\n/);
    for (const base of ["test5", "web", "ports-net"])
      assert.ok(drawn.includes(`<b>${name(base)}</b>`), base);
  });
});
