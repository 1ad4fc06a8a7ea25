import assert from "node:assert/strict";
import { createServer } from "node:http";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { run } from "../../../components/lib/util/run.ts";
import { end, processes } from "../../../lab/hosts/processes.ts";
import { isMade, parseExport, urnsOf } from "../../../lab/operate/state/stackExport.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { eventually } from "../../support/assertions.ts";
import { begin, beginPulumi, NPX_PULUMI } from "../../support/environment/begin.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { type Fault, survives } from "../../support/environment/survives.ts";
import { scratchFolder } from "../../support/workshop.ts";

const CONTAINER = /docker:index\/container:Container::/;
const SMALL_DISK = new URL("../../support/hosts/small-disk.sh", import.meta.url).pathname;

const backendOf = (lab: Environment) => fileURLToPath(lab.env.PULUMI_BACKEND_URL ?? "");

/** Begins to create the environment, and does something as soon as it creates a container. */
const whileCreating =
  (disturb: (lab: Environment, pid: number) => Promise<unknown>): Fault["cause"] =>
  async (lab) => {
    await lab.stack.destroy();
    const up = beginPulumi(lab, "up");
    await up.began("creating", CONTAINER);
    await disturb(lab, up.pid);
    assert.notEqual(await up.ended, 0, "an up that was interrupted is no success");
  };

const signals = (...names: readonly NodeJS.Signals[]) =>
  whileCreating(async (_, pid) => {
    for (const name of names) {
      process.kill(pid, name);
      await setTimeout(400);
    }
  });

/**
 * An `up` that fails at once. The CLI may then exit before it has stopped its language host, which
 * `lab recover` would report.
 */
async function refusedUp(lab: Environment) {
  const up = beginPulumi(lab, "up");
  assert.notEqual(await up.ended, 0);
  await end(processes().filter(({ session }) => session === up.pid));
}

/** An engine that answers pings, and fails all other requests. */
async function failingEngine(socket: string) {
  const server = createServer(({ url = "" }, response) => {
    response.writeHead(url.endsWith("/_ping") ? 200 : 500, { "Api-Version": "1.41" });
    response.end(JSON.stringify({ message: "layer does not exist" }));
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  return server;
}

/**
 * Types of the resources that the state loses when a CLI runs `up` and `destroy` with a refresh, on
 * an engine that fails.
 */
async function forgottenBy(cli: string, lab: Environment): Promise<string[]> {
  const socket = join(scratchFolder(), "docker.sock");
  const server = await failingEngine(socket);
  const state = async () => parseExport(await lab.stack.exportStack())?.resources ?? assert.fail();
  const before = await state();
  const failing = { ...lab, env: { ...lab.env, DOCKER_HOST: `unix://${socket}` } };
  try {
    for (const command of ["up", "destroy"]) {
      const { ended } = begin(
        failing,
        cli,
        command,
        "--refresh",
        "--yes",
        "--skip-preview",
        "--stack",
        lab.name,
      );
      assert.notEqual(await ended, 0, command);
    }
  } finally {
    server.close();
  }
  const after = await state();
  return before
    .filter(({ urn, id }) => !after.some((each) => each.urn === urn && each.id === id))
    .map(({ type }) => type);
}

survives(
  "an environment whose runs are interrupted",
  { settings: { labs: ["namespaces", "ports"] } },
  [
    { title: "SIGINT", cause: signals("SIGINT"), repair: "pulumi up" },
    { title: "SIGINT twice", cause: signals("SIGINT", "SIGINT"), repair: "lab recover" },
    {
      title: "SIGTERM, as a CI system stops a job",
      cause: signals("SIGTERM"),
      repair: "pulumi up",
    },
    {
      title: "SIGHUP to all its processes, as a terminal that is closed",
      cause: async (lab) => {
        await lab.stack.destroy();
        const start = begin(lab, "sh", "toolchain/bootstrap.sh", "lab/start.ts", lab.name);
        const web = `dockernet-${lab.name}-web`;
        while ((await runOrUndefined("docker", ["inspect", web])) === undefined)
          await setTimeout(50);
        process.kill(-start.pid, "SIGHUP");
        await start.ended;
      },
      repair: "lab recover",
    },
    {
      title: "SIGKILL at any step, also while the state is written",
      cause: async (lab) => {
        const made =
          parseExport(await lab.stack.exportStack())?.resources.filter(isMade) ?? assert.fail();
        // After one of the last steps, the run could end before the signal.
        const early = urnsOf(made.slice(0, made.length / 2)).sort();
        const seed = Number(process.env.SEED_OF_KILL ?? 1);
        const [chosen = ""] = fc.sample(fc.noBias(fc.constantFrom(...early)), { seed, numRuns: 1 });
        await lab.stack.destroy();
        const up = beginPulumi(lab, "up");
        await up.began("creating", new RegExp(`${chosen.replaceAll("$", "\\$")}$`));
        process.kill(up.pid, "SIGKILL");
        await up.ended;
      },
      repair: "lab recover",
    },
    {
      title: "SIGKILL during a destroy",
      cause: async (lab) => {
        const destroy = beginPulumi(lab, "destroy");
        await destroy.began("deleting", CONTAINER);
        process.kill(destroy.pid, "SIGKILL");
        await destroy.ended;
      },
      repair: "lab recover",
    },
    {
      title: "SIGKILL to the docker provider, after it has made a container",
      cause: whileCreating(async ({ name, env }) => {
        await eventually(
          async () =>
            assert.ok(
              await runOrUndefined("docker", ["inspect", `dockernet-${name}-web-unpublished`]),
            ),
          60_000,
          20,
        );
        const own = processes().filter(
          ({ environment }) => environment.PULUMI_BACKEND_URL === env.PULUMI_BACKEND_URL,
        );
        for (const { pid, program } of own)
          if (program === "pulumi-resource-docker") process.kill(pid, "SIGKILL");
      }),
      repair: "lab recover",
    },
    {
      title: "a full disk under the state",
      cause: async (lab) => {
        const disk = (command: string) =>
          run("sh", ["-euc", `. "$0"; ${command}`, SMALL_DISK, backendOf(lab)]);
        await lab.stack.destroy();
        await disk('shrink "$1" 1024');
        try {
          const up = beginPulumi(lab, "up");
          await up.began("creating", CONTAINER);
          await disk('fill "$1"');
          assert.notEqual(await up.ended, 0);
        } finally {
          await disk('enlarge "$1"');
        }
      },
      repair: "lab recover",
    },
    {
      title: "a container that exits before it is ready",
      cause: whileCreating(async ({ name }) => {
        while (
          (await runOrUndefined("docker", ["kill", `dockernet-${name}-web-unpublished`])) ===
          undefined
        ) {
          await setTimeout(50);
        }
      }),
      repair: "pulumi up",
    },
    {
      title: "a second up while one runs, and one with another passphrase",
      cause: async (lab) => {
        await lab.stack.destroy();
        const first = beginPulumi(lab, "up");
        await first.began("creating", CONTAINER);
        await refusedUp(lab);
        assert.equal(await first.ended, 0);
        const env = { ...lab.env, PULUMI_CONFIG_PASSPHRASE: "another one" };
        await refusedUp({ ...lab, env });
      },
    },
    {
      title: "an engine that fails all requests: npx pulumi counts nothing as deleted",
      cause: async (lab) => assert.deepEqual(await forgottenBy(NPX_PULUMI, lab), []),
    },
    {
      title:
        "an engine that fails all requests: the plain CLI forgets the network, and nothing else",
      cause: async (lab) => {
        assert.deepEqual(await forgottenBy("pulumi", lab), ["docker:index/network:Network"]);
        // The remedy of docs/guides/known-issues.md.
        const script =
          'docker stop $(docker ps --quiet --filter "network=$0"); docker network rm "$0"';
        await run("sh", ["-euc", script, `dockernet-${lab.name}-ports-net`]);
        assert.equal(
          await begin(lab, NPX_PULUMI, "up", "--refresh", "--yes", "--stack", lab.name).ended,
          0,
        );
      },
    },
  ],
);
