import assert from "node:assert/strict";
import { verify } from "../../../lab/checks/verify.ts";
import { runDoctor } from "../../../lab/doctor/doctor.ts";
import { inspect, inspectTables } from "../../../lab/inspect/inspect.ts";
import { liveModel } from "../../../lab/picture/liveModel.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { run } from "../../../toolchain/run.ts";
import { eventually } from "../../support/assertions.ts";
import { accusations } from "../../support/environment/accusations.ts";
import {
  type Environment,
  explains,
  failures,
  makeEnvironment,
  unchanged,
} from "../../support/environment/environment.ts";
import { labCommand, recovered } from "../../support/environment/labCommand.ts";
import { keepsLatecomer, NODES } from "../../support/environment/nodes.ts";
import { makeServiceStack } from "../../support/stacks/serviceStack.ts";
import { assertBounded, assertCounted, roundTable, underLoad } from "../../support/swarm/load.ts";

const SECRET = "hush-5f1c";

describe("an environment with the swarm lab, on practice nodes of Debian 13", function () {
  this.timeout(400_000);
  let lab: Environment;
  const on = (index: number, ...command: string[]) =>
    run("docker", ["exec", `dockernet-${lab.name}-${NODES[index]}`, ...command]);
  const hits = async () => Number(/seen (\d+) times/.exec(await on(0, "curl", "-s", "http://127.0.0.1:5000/"))?.[1]);
  const pulumi = (...args: string[]) => run("pulumi", [...args, "--stack", lab.name], { cwd: PROJECT, env: lab.env });
  /** What happens to the hit counter while 200 clients use it; none is silent for longer. */
  const loaded = async (what: string, silentSec: number, disturb: () => Promise<unknown>) => {
    const { hosts } = await lab.outputs();
    const urls = NODES.map((name) => `http://${hosts[name]?.address}:5000/`);
    const redis = "docker exec $(docker ps -q --filter label=com.docker.swarm.service.name=redis) redis-cli get hits";
    const round = await underLoad({ urls, hits: async () => Number(await on(0, "sh", "-c", redis)) }, disturb);
    console.log(roundTable(what, round).replace(/^/gm, "      "));
    assertCounted(round);
    assertBounded(round, silentSec);
  };
  before(async () => {
    lab = await makeEnvironment({ labs: ["swarm"] });
    await lab.stack.up();
  });
  after(() => lab.remove());

  it("passes its checks, those of the lab overlay among them, and a second preview shows no change", async () => {
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.length, 20);
    await unchanged(lab, { refresh: true });
  });

  it("has no problem for lab doctor, which says what the kernel has not", async () => {
    const findings = await runDoctor(lab.name, lab.env);
    assert.deepEqual(
      findings.filter(({ level }) => level !== "ok").map(({ on: where, what }) => `${where}: ${what}`),
      [],
    );
    assert.ok(findings.some(({ id, what }) => id === "kernel-feature" && /ip_vs/.test(what)));
  });

  it("is shown by lab inspect, with the tasks of its services", async () => {
    const text = inspectTables(await inspect(lab.name, await lab.outputs()));
    for (const line of [
      /^docker-node1 .*26\.1\./m,
      /^web\S* +docker-node2 +healthy/m,
      /^demo +docker-node2 +overlay/m,
    ]) {
      assert.match(text, line);
    }
  });

  it("is drawn by lab graph --live with everything up", async () => {
    const { nodes, links } = await liveModel(lab.name, await lab.outputs());
    assert.deepEqual(
      [...nodes, ...links].flatMap(({ id, state }) => (state === "up" ? [] : `${id} ${state}`)),
      [],
    );
  });

  it("has a way from one task to another, by the names of their services", async () => {
    const { code, stdout, stderr } = await labCommand(lab, "explain", `web@${NODES[1]}`, "redis");
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /reply from ([\d.]+)\n.* redis .*\1$/m);
  });

  it("has no fault for lab explain, whatever the object", async () => {
    assert.deepEqual(await accusations(lab.name, await lab.outputs()), []);
  });

  /** A service in a program of a user's own, with the image of a container. */
  const serviceStack = async (serviceName: string) => {
    const { hosts } = await lab.outputs();
    const clusterId = await on(0, "docker", "info", "--format", "{{.Swarm.Cluster.ID}}");
    const image = await on(0, "docker", "inspect", "--format", "{{.Image}}", "outsider");
    return makeServiceStack(hosts[NODES[0]] ?? assert.fail(), { serviceName, clusterId, image });
  };

  it("fails an up of a service whose tasks end soon, with their output, and takes an update back to it @full", async () => {
    const own = await serviceStack("short");
    const ends = { command: ["sh", "-c", "sleep 2; echo no database >&2; exit 1"], healthTimeoutSec: 30 };
    const services = () => on(0, "docker", "service", "ls", "--quiet", "--filter", "name=short");
    try {
      await assert.rejects(own.up(ends), /^no database$/m);
      assert.equal(await services(), "");
      await own.up({});
      await assert.rejects(own.up(ends), /^no database$/m);
      const command = "{{.Spec.TaskTemplate.ContainerSpec.Args}}";
      assert.equal(await on(0, "docker", "service", "inspect", "--format", command, "short"), "[sleep 2147483647]");
      await assert.rejects(own.up({ job: true, command: ["sh", "-c", "echo no table; exit 1"] }), /^no table$/m);
      await own.up({ job: true, command: ["sleep", "1"] });
      const done = await on(0, "docker", "service", "ps", "--format", "{{.CurrentState}}", "short");
      assert.match(done, /^Complete /);
    } finally {
      await own.remove();
    }
  });

  it("gives a task a secret and a config, replaces both by a change, and removes them with their service @full", async () => {
    const files = await serviceStack("files");
    const kept = (kind: string) => on(0, "docker", kind, "ls", "--format", "{{.Name}}");
    const inTask = (command: string) =>
      on(0, "sh", "-c", `docker exec $(docker ps -q --filter label=com.docker.swarm.service.name=files) ${command}`);
    const read = () =>
      inTask("sh -c 'cat /run/secrets/password /etc/site.conf; stat -c %a:%u:%g /run/secrets/password'");
    const up = (password: string) =>
      files.up({
        secrets: [{ name: "password", content: password, mode: "0440", uid: 65534 }],
        configs: [{ name: "site.conf", content: `of ${password}\n`, target: "/etc/site.conf" }],
      });
    try {
      const said = [await up("first-one\n"), await read(), await kept("secret")];
      assert.equal(said[1], "first-one\nof first-one\n\n440:65534:0");
      assert.match(said[2] ?? "", /^files\.password\.[0-9a-f]{12}$/);
      said.push(await up("second-one\n"));
      assert.equal(await read(), "second-one\nof second-one\n\n440:65534:0");
      const [secrets, configs] = [await kept("secret"), await kept("config")];
      assert.match(secrets, /^files\.password\.[0-9a-f]{12}$/);
      assert.match(configs, /^files\.site\.conf\.[0-9a-f]{12}$/);
      assert.notEqual(secrets, said[2], "another content has another name");
      const shown = `${said[0]}${said[3]}${await files.state()}`;
      for (const content of ["first-one", "second-one"]) {
        for (const each of [content, Buffer.from(`${content}\n`).toString("base64")]) assert.ok(!shown.includes(each));
      }
    } finally {
      await files.remove();
    }
    assert.equal(`${await kept("secret")}${await kept("config")}`, "");
  });

  it("answers the clients of a load balancer while web is updated, and counts every hit @full", () =>
    loaded("rolling update", 60, async () => {
      lab.settle({ labs: ["swarm"], swarm: { environment: { RELEASE: "2" } } });
      await pulumi("config", "set", "--secret", "--path", "dockernet:swarm.environment.TOKEN", SECRET);
      const { stdout } = await lab.stack.up();
      assert.match(stdout, /~ 1 updated/);
      assert.ok(!stdout.includes(SECRET));
    }));

  it("gives tasks a secret variable, which like the swarm's token is in no file of the backend and in no preview @full", async () => {
    const token = await on(0, "docker", "swarm", "join-token", "--quiet", "worker");
    const variables = "docker exec $(docker ps -q --filter label=com.docker.swarm.service.name=web) env";
    assert.match(await on(0, "sh", "-c", variables), new RegExp(`^TOKEN=${SECRET}$`, "m"));
    const folder = (lab.env.PULUMI_BACKEND_URL ?? "").replace("file://", "");
    const files = await run("sh", ["-c", 'find "$0" -type f -exec cat {} +', folder]);
    const release = (to: string) => pulumi("config", "set", "--path", "dockernet:swarm.environment.RELEASE", to);
    await release("3");
    const preview = await pulumi("preview", "--json");
    await release("2");
    for (const text of [files, preview]) {
      assert.ok(text.includes("::web@docker-node1"));
      assert.ok(!text.includes(SECRET) && !text.includes(token));
    }
  });

  it("answers them while the engine of a worker is killed and comes back, and counts every hit @full", async () => {
    const running = ["docker", "service", "ps", "--quiet", "--filter", "desired-state=running", "web"];
    const { checks, hosts } = await lab.outputs();
    const own = checks.filter(({ kind, id }) => kind.startsWith("swarm") || id.startsWith("11.6-published"));
    const before = await on(0, ...running);
    await loaded("engine of a worker killed", 120, async () => {
      await on(1, "sh", "-c", "kill -9 $(pidof dockerd)");
      const answerAgain = async () => {
        assert.notEqual(await on(0, ...running), before);
        assert.deepEqual(failures(await verify({ checks: own, hosts })), []);
      };
      await eventually(answerAgain, 120_000, 500);
      // The engine stopped it when it came back, and takes that for the will of a user (unless-stopped).
      await on(1, "docker", "start", "test13");
    });
  });

  it("detects an outsider on the network, and a second test12, which it does not remove @full", async () => {
    await on(0, "docker", "network", "connect", "demo", "outsider");
    await on(1, "sh", "-c", "docker run --detach --name test12 $(docker inspect --format '{{.Image}}' test13)");
    const failed = failures(await lab.verify());
    await on(0, "docker", "network", "disconnect", "demo", "outsider");
    await on(1, "docker", "rm", "--force", "test12");
    assert.deepEqual(failed, ["9.8-outsider", "11.3-namesake"]);
  });

  it("keeps a container that gets the name which a check is about to try @full", () => keepsLatecomer(lab, "namesake"));

  it("explains a service that was scaled and a node that was drained by hand, and recovers both @full", async () => {
    await on(0, "docker", "service", "scale", "--detach", "web=1");
    await on(0, "docker", "node", "update", "--availability", "drain", NODES[1]);
    const { checks, hosts } = await lab.outputs();
    const own = checks.filter(({ kind }) => kind === "swarmNodes" || kind === "swarmService");
    assert.deepEqual(failures(await verify({ checks: own, hosts })), ["11.1-nodes", "11.4-web"]);
    await explains(lab, "11.1-nodes", "swarm-availability docker-node2 drain");
    await explains(lab, "11.4-web", "service-scale web");
    await recovered(lab, "swarm-nodes", "swarm-parts");
  });

  it("recovers the network and the services, all removed by hand, and keeps the hits @full", async () => {
    const before = await hits();
    await on(1, "docker", "rm", "--force", "test13");
    await on(0, "sh", "-c", "docker rm --force test12; docker service rm web redis");
    // An engine has it for a while after the managers have not.
    const gone = "docker network rm demo; ! docker network inspect demo";
    await on(0, "sh", "-c", `for i in $(seq 80); do if ${gone}; then exit; fi; sleep 0.5; done 2>&1; exit 1`);
    await explains(lab, "11.4-web", "service-missing web");
    await recovered(lab, "swarm-parts");
    assert.ok((await hits()) > before);
  });

  it("recovers a worker whose container was removed: it is the same node, with its tasks @full", async () => {
    const id = () => on(0, "docker", "node", "inspect", "--format", "{{.ID}}", NODES[1]);
    const before = await id();
    await run("docker", ["rm", "--force", `dockernet-${lab.name}-${NODES[1]}`]);
    await recovered(lab, "node-stopped");
    assert.equal(await id(), before);
  });
});
