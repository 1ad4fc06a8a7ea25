import assert from "node:assert/strict";
import { secret } from "@pulumi/pulumi";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { messageOf } from "../../support/assertions.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { NODES, runOn } from "../../support/environment/onNode.ts";
import { sharedEnvironment } from "../../support/environment/swarm.ts";
import { assertSurvivesFailingCalls } from "../../support/hosts/failingCalls.ts";
import { makeServiceStack } from "../../support/stacks/serviceStack.ts";
import { counterOf, killEngine } from "../../support/swarm/disturbances.ts";
import { assertCounted, underLoad } from "../../support/swarm/load.ts";

const SECRET = "hush-5f1c";

describe("services on the swarm lab", function () {
  this.timeout(400_000);
  let lab: Environment;
  const pulumi = (...args: string[]) =>
    run("pulumi", [...args, "--stack", lab.name], { cwd: PROJECT, env: lab.env });
  /** Asserts that the hit counter counts every request of 200 clients while `disturb` runs. */
  const countsAll = async (disturb: () => Promise<unknown>) =>
    assertCounted(await underLoad(await counterOf(lab), disturb));

  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  /**
   * Creates a separate stack for a user's own swarm service. The service uses the image of the
   * lab's `outsider` container.
   */
  const serviceStack = async (serviceName: string) => {
    const { hosts } = await lab.outputs();
    const clusterId = await runOn(lab, 1, "docker", "info", "--format", "{{.Swarm.Cluster.ID}}");
    const image = await runOn(lab, 1, "docker", "inspect", "--format", "{{.Image}}", "outsider");
    return makeServiceStack(hosts[NODES[0]] ?? assert.fail(), { serviceName, clusterId, image });
  };

  it("report no drift, nor do their nodes and network, if a program call of a probe fails", () =>
    assertSurvivesFailingCalls(lab.stack, "holds", [/@docker-node1$/, /^swarm.*@docker-node2$/]));

  it("fails with the tasks' output when a service or a job exits with an error, and rolls back the failed creation or update", async () => {
    const own = await serviceStack("short");
    const ends = {
      command: ["sh", "-c", "sleep 2; echo no database >&2; exit 1"],
      healthTimeoutSec: 30,
    };
    const services = () =>
      runOn(lab, 1, "docker", "service", "ls", "--quiet", "--filter", "name=short");
    try {
      await assert.rejects(own.up(ends), /^no database$/m);
      assert.equal(await services(), "");
      await own.up({});
      await assert.rejects(own.up(ends), /^no database$/m);
      const command = "{{.Spec.TaskTemplate.ContainerSpec.Args}}";
      assert.equal(
        await runOn(lab, 1, "docker", "service", "inspect", "--format", command, "short"),
        "[sleep 2147483647]",
      );
      await assert.rejects(
        own.up({ job: true, command: ["sh", "-c", "echo no table; exit 1"] }),
        /^no table$/m,
      );
      await own.up({ job: true, command: ["sleep", "1"] });
      const done = await runOn(
        lab,
        1,
        "docker",
        "service",
        "ps",
        "--format",
        "{{.CurrentState}}",
        "short",
      );
      assert.match(done, /^Complete /);
    } finally {
      await own.remove();
    }
  });

  it("masks the secrets that a failed task has logged, and shows its plain variables", async () => {
    const own = await serviceStack("talkative");
    try {
      const message = await messageOf(
        own.up({
          command: ["sh", "-c", `echo login $MODE $A $(cat /run/secrets/key) ${SECRET}; exit 1`],
          environment: { MODE: "production", A: secret(SECRET) },
          secrets: [{ name: "key", content: "from-a-file\n" }],
          job: true,
        }),
      );
      assert.match(message, /^login production \[secret\] \[secret\] \[secret\]$/m);
      for (const text of [message, await own.state()])
        assert.ok(!text.includes(SECRET) && !text.includes("from-a-file"), text);
    } finally {
      await own.remove();
    }
  });

  it("mounts a secret and a config in a task, replaces both when their content changes, and removes both with the service", async () => {
    const files = await serviceStack("files");
    const kept = (kind: string) => runOn(lab, 1, "docker", kind, "ls", "--format", "{{.Name}}");
    const inTask = (command: string) =>
      runOn(
        lab,
        1,
        "sh",
        "-c",
        `docker exec $(docker ps -q --filter label=com.docker.swarm.service.name=files) ${command}`,
      );
    const read = () =>
      inTask(
        "sh -c 'cat /run/secrets/password /etc/site.conf; stat -c %a:%u:%g /run/secrets/password'",
      );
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
      const secrets = await kept("secret");
      const configs = await kept("config");
      assert.match(secrets, /^files\.password\.[0-9a-f]{12}$/);
      assert.match(configs, /^files\.site\.conf\.[0-9a-f]{12}$/);
      assert.notEqual(secrets, said[2], "another content has another name");
      const shown = `${said[0]}${said[3]}${await files.state()}`;
      for (const content of ["first-one", "second-one"]) {
        for (const each of [content, Buffer.from(`${content}\n`).toString("base64")])
          assert.ok(!shown.includes(each));
      }
    } finally {
      await files.remove();
    }
    assert.equal(`${await kept("secret")}${await kept("config")}`, "");
  });

  it("counts every hit while the web service gets a secret variable, and keeps that secret and the join token out of backend files and previews", async () => {
    await countsAll(async () => {
      lab.settle({ labs: ["swarm"], swarm: { environment: { RELEASE: "2" } } });
      await pulumi(
        "config",
        "set",
        "--secret",
        "--path",
        "dockernet:swarm.environment.TOKEN",
        SECRET,
      );
      const { stdout } = await lab.stack.up();
      assert.match(stdout, /~ 1 updated/);
      assert.ok(!stdout.includes(SECRET));
    });

    const token = await runOn(lab, 1, "docker", "swarm", "join-token", "--quiet", "worker");
    const variables =
      "docker exec $(docker ps -q --filter label=com.docker.swarm.service.name=web) env";
    assert.match(await runOn(lab, 1, "sh", "-c", variables), new RegExp(`^TOKEN=${SECRET}$`, "m"));
    const folder = (lab.env.PULUMI_BACKEND_URL ?? "").replace("file://", "");
    const files = await run("sh", ["-c", 'find "$0" -type f -exec cat {} +', folder]);
    const release = (to: string) =>
      pulumi("config", "set", "--path", "dockernet:swarm.environment.RELEASE", to);
    await release("3");
    const preview = await pulumi("preview", "--json");
    await release("2");
    for (const text of [files, preview]) {
      assert.ok(text.includes("::web@docker-node1"));
      assert.ok(!text.includes(SECRET) && !text.includes(token));
    }
  });

  it("serves load-balanced clients and counts every hit while a worker's engine is killed and restarts", () =>
    countsAll(() => killEngine(lab)));
});
