import assert from "node:assert/strict";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { CONTAINER_TYPE } from "../../../components/container/declare/context.ts";
import { dataVolume } from "../../../components/container/volume/dataVolume.ts";
import { defaultPort } from "../../../components/internal/util/identity.ts";
import { naming } from "../assertions.ts";
import { scratchFolder } from "../workshop.ts";
import { type EngineKind, IMAGES, makeRig, type Program, type Rig } from "./rig.ts";

export const version = (number: number, more: Program = {}): Program => ({
  ...more,
  args: { environment: { VERSION: `${number}` }, ...more.args },
});

/**
 * Returns a callback for Pulumi's `transformations` or `transforms` option that adds the options
 * `more` to every resource of the type `wanted`.
 */
export const addOptionsToType =
  (wanted: string, more: pulumi.CustomResourceOptions) =>
  ({ type, props, opts }: { type: string; props: pulumi.Inputs; opts: pulumi.ResourceOptions }) =>
    type === wanted ? { props, opts: { ...opts, ...more } } : undefined;

/** A Pulumi transform that keeps a container on the engine when the program drops the container. */
export const retained = addOptionsToType(CONTAINER_TYPE, { retainOnDelete: true });

export const FAILING_INSPECT =
  'case "$*" in *container*inspect*) echo "engine is busy" >&2; exit 1 ;; esac';

/**
 * Defines the tests that a container keeps its data and changes only as the preview announced, in
 * the cases where the way to the engine matters. test/full/engine/container-steps.test.ts has
 * the other cases.
 */
export function describeSteps(place: EngineKind): void {
  describe(`a container on a ${place} engine`, function () {
    this.timeout(300_000);
    let rig: Rig;
    before(async () => {
      rig = await makeRig(place);
    });
    after(() => rig.remove());

    it("is created from a saved plan, even if its image is given by name", async () => {
      const program = { args: { image: IMAGES[1] } };
      const plan = join(scratchFolder(), "plan.json");
      const { steps } = await rig.preview(program, { plan });
      assert.deepEqual(steps, [
        "create it-image",
        "create it-volumes",
        "create it",
        "create it-ready",
      ]);
      await rig.up(program, { plan });
      await rig.unchanged(program);
    });

    describe("keeps its data", () => {
      before(() => rig.begin({}));
      const keeps = (title: string, work: () => Promise<unknown>) =>
        it(title, () => work().then(rig.hasData));

      keeps("through a failed start, a failed creation and a refresh", async () => {
        // The waiting times exceed the test's timeout, so the test fails if the update keeps
        // waiting for a container that has exited for good.
        const failing = {
          command: ["sh", "-c", "echo no luck; false"],
          restart: "no",
          stayUpSec: 500,
          healthTimeoutSec: 600,
        } as const;
        await assert.rejects(
          rig.up({ args: { ...failing, command: [...failing.command] } }),
          /no luck/,
        );
        await assert.rejects(rig.up({ args: { memory: 1 } }), /memory/i);
        await rig.refresh();
        await rig.up({});
      });

      keeps("when Ctrl-C interrupts the container's replacement halfway", async () => {
        const port = defaultPort({ project: "rig", stack: rig.name }, 0);
        const publishing: Program = { args: { ports: [{ port, containerPort: 80 }] } };
        await rig.interrupt(publishing, 1);
        await rig.up(publishing);
      });

      keeps("when only the Pulumi workspace has the correct DOCKER_HOST", async () => {
        const { DOCKER_HOST } = process.env;
        rig.stack.workspace.envVars.DOCKER_HOST = DOCKER_HOST ?? "";
        const beside = () =>
          Object.assign(process.env, { DOCKER_HOST: `unix://${scratchFolder()}/none.sock` });
        const restore = () =>
          DOCKER_HOST
            ? Object.assign(process.env, { DOCKER_HOST })
            : delete process.env.DOCKER_HOST;
        await rig
          .preview(version(3, { args: { stayUpSec: 1 }, beside }))
          .then(() => rig.stack.up())
          .finally(restore);
      });

      keeps("when docker inspect fails", () =>
        rig.withDocker(FAILING_INSPECT, () => rig.up(version(4))),
      );

      keeps(
        "when the container was removed by hand and ssh prints an extra line on stderr",
        async () => {
          await rig.docker("rm", "--force", "--volumes", rig.name);
          await rig.withClient(
            'echo "ControlSocket /x already exists, disabling multiplexing" >&2',
            async () => {
              assert.doesNotMatch((await rig.up(version(5))).stdout, /warning/);
            },
          );
        },
      );

      keeps("and keeps running when the replacement container cannot be made", () =>
        rig.untouched(async () => {
          await assert.rejects(rig.up({ args: { image: "NO SUCH IMAGE" } }), /NO SUCH IMAGE/);
          await assert.rejects(rig.preview({ args: { command: ["echo", ""] } }), /entrypoint/);
          await assert.rejects(
            rig.up({ args: { command: ["echo", Promise.resolve("")] } }),
            /entrypoint/,
          );
        }),
      );
    });

    it("does not remove someone else's container that takes its name during the update", async () => {
      await rig.stack.destroy();
      const theirs = async () => {
        await rig.docker(
          "run",
          "--name",
          rig.name,
          "--network",
          "none",
          IMAGES[0],
          "touch",
          "/data/theirs",
        );
        return "late";
      };
      const args = {
        stayUpSec: 3,
        get hostname() {
          return theirs();
        },
      };
      await assert.rejects(rig.up({ args }), /already in use/);
      await rig.stack.destroy();
      await rig.docker(
        "run",
        "--rm",
        "--network",
        "none",
        "--volumes-from",
        rig.name,
        IMAGES[0],
        "ls",
        "/data/theirs",
      );
      await rig.docker("rm", rig.name);
    });

    it("fails the update and keeps the volume if someone else's volume has the name of a data volume", async () => {
      const beside: Program["beside"] = (_, opts) => {
        const store = new pulumi.ComponentResource(
          "test:index:Store",
          "store",
          {},
          { provider: opts.provider },
        );
        dataVolume(
          store,
          "data",
          { volumeName: rig.name, containerName: rig.name, labels: {} },
          opts,
        );
      };
      await rig.docker("volume", "create", rig.name);
      await assert.rejects(rig.up({ beside }), naming(`docker volume rm ${rig.name}`));
      await rig.stack.destroy();
      assert.equal(await rig.docker("volume", "rm", rig.name), rig.name);
    });

    it("loses its volume in a destroy only with removeVolumes, and gets a new volume after each destroy", async () => {
      const left = [];
      for (const removeVolumes of [false, false, true]) {
        await rig.up({ args: { removeVolumes } });
        const volume = await rig.inspect("{{range .Mounts}}{{.Name}}{{end}}");
        await rig.stack.destroy();
        left.push(await rig.docker("volume", "ls", "--quiet", "--filter", `name=${volume}`));
      }
      assert.deepEqual([new Set(left).size, left[2]], [3, ""]);
    });
  });
}
