import assert from "node:assert/strict";
import { createServer } from "node:http";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { run } from "../../../components/internal/util/run.ts";
import { processes, terminateProcesses } from "../../../lab/hosts/processes.ts";
import {
  isCreatedByProvider,
  parseExport,
  urnsOf,
} from "../../../lab/operate/state/stackExport.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { eventually } from "../../support/assertions.ts";
import { begin, beginPulumi, NPX_PULUMI } from "../../support/environment/begin.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { type Fault, survives } from "../../support/environment/survives.ts";
import { scratchFolder } from "../../support/workshop.ts";

const CONTAINER = /docker:index\/container:Container::/;
const SMALL_DISK = new URL("../../support/hosts/small-disk.sh", import.meta.url).pathname;

const backendOf = (lab: Environment) => fileURLToPath(lab.env.PULUMI_BACKEND_URL ?? "");

/**
 * Returns a fault that destroys the environment, starts a new update, and calls `disturb` as soon
 * as the update starts to create a container.
 */
const whileCreating =
  (disturb: (lab: Environment, pid: number) => Promise<unknown>): Fault["cause"] =>
  async (lab) => {
    await lab.stack.destroy();
    const up = beginPulumi(lab, "up");
    await up.began("creating", CONTAINER);
    await disturb(lab, up.pid);
    assert.notEqual(await up.ended, 0, "an interrupted update must exit with an error");
  };

const signals = (...names: readonly NodeJS.Signals[]) =>
  whileCreating(async (_, pid) => {
    for (const name of names) {
      process.kill(pid, name);
      await setTimeout(400);
    }
  });

/**
 * Runs a `pulumi up` that must fail immediately, then ends its leftover processes. After an early
 * failure the CLI may exit without stopping its language host, which `lab recover` would report.
 */
async function refusedUp(lab: Environment) {
  const up = beginPulumi(lab, "up");
  assert.notEqual(await up.ended, 0);
  await terminateProcesses(processes().filter(({ session }) => session === up.pid));
}

/** Starts a fake Docker engine that responds to pings and fails all other requests. */
async function failingEngine(socket: string) {
  const server = createServer(({ url = "" }, response) => {
    response.writeHead(url.endsWith("/_ping") ? 200 : 500, { "Api-Version": "1.41" });
    response.end(JSON.stringify({ message: "layer does not exist" }));
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  return server;
}

/**
 * Runs `up --refresh` and `destroy --refresh` with the given CLI against a failing engine. Returns
 * the types of the resources that disappeared from the Pulumi state.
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
  "an environment whose Pulumi runs are interrupted or fail",
  { settings: { labs: ["namespaces", "ports"] } },
  [
    {
      title: "pulumi up completes an update that SIGINT stopped",
      cause: signals("SIGINT"),
      repair: "pulumi up",
    },
    {
      title: "lab recover completes an update that two SIGINTs stopped",
      cause: signals("SIGINT", "SIGINT"),
      repair: "lab recover",
    },
    {
      title: "pulumi up completes an update that SIGTERM stopped, as when CI cancels a job",
      cause: signals("SIGTERM"),
      repair: "pulumi up",
    },
    {
      title: "lab recover completes an npm start that SIGHUP stopped, as when its terminal closes",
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
      title: "lab recover completes an update that SIGKILL stopped at a random step",
      cause: async (lab) => {
        const made =
          parseExport(await lab.stack.exportStack())?.resources.filter(isCreatedByProvider) ??
          assert.fail();
        // Choose from the first half of the resources, because at a late step the update could
        // finish before the signal arrives.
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
      title: "lab recover restores the environment after SIGKILL stopped a destroy",
      cause: async (lab) => {
        const destroy = beginPulumi(lab, "destroy");
        await destroy.began("deleting", CONTAINER);
        process.kill(destroy.pid, "SIGKILL");
        await destroy.ended;
      },
      repair: "lab recover",
    },
    {
      title:
        "lab recover completes an update whose docker provider got SIGKILL after creating a container",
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
      title: "lab recover completes an update that failed because the state's disk was full",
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
      title: "pulumi up completes an update in which a container exited before it was ready",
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
      title: "refuses a concurrent update and an update with a wrong passphrase, and stays healthy",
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
      title: "npx pulumi keeps every resource in the state when the engine fails all requests",
      cause: async (lab) => assert.deepEqual(await forgottenBy(NPX_PULUMI, lab), []),
    },
    {
      title:
        "the plain CLI drops only the network from the state when the engine fails all requests",
      cause: async (lab) => {
        assert.deepEqual(await forgottenBy("pulumi", lab), ["docker:index/network:Network"]);
        // Apply the workaround that docs/guides/known-issues.md gives for a forgotten network.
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
