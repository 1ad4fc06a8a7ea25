import assert from "node:assert/strict";
import { join } from "node:path";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { Container } from "../../../components/Container.ts";
import { CONTAINER_TYPE } from "../../../components/container/context.ts";
import { dataVolume } from "../../../components/data-volume/dataVolume.ts";
import { defaultPort } from "../../../components/lib/util/identity.ts";
import { MISSING_STEPS } from "../../../lab/operate/state/pulumi.ts";
import { naming } from "../assertions.ts";
import { scratchFolder, workshop } from "../workshop.ts";
import { type EngineKind, IMAGES, makeRig, type Program, type Rig } from "./rig.ts";

export const version = (number: number, more: Program = {}): Program => ({
  ...more,
  args: { environment: { VERSION: `${number}` }, ...more.args },
});

/** A transformation or transform that adds options to the resources of one type. */
export const adding =
  (wanted: string, more: pulumi.CustomResourceOptions) =>
  ({ type, props, opts }: { type: string; props: pulumi.Inputs; opts: pulumi.ResourceOptions }) =>
    type === wanted ? { props, opts: { ...opts, ...more } } : undefined;

/** A transform that keeps containers on the engine when they leave the program. */
export const retained = adding(CONTAINER_TYPE, { retainOnDelete: true });

export const FAILING_INSPECT =
  'case "$*" in *container*inspect*) echo "engine is busy" >&2; exit 1 ;; esac';

/** Tests that a container keeps its data, and changes only in the steps of a preview. */
export function describeSteps(place: EngineKind): void {
  describe(`the steps of a container on a ${place} engine`, function () {
    this.timeout(300_000);
    let rig: Rig;
    before(async () => {
      rig = await makeRig(place);
    });
    after(() => rig.remove());
    const port = (offset: number) => defaultPort({ project: "rig", stack: rig.name }, 0) + offset;
    const publishing = (...offsets: number[]): Program => ({
      args: { ports: offsets.map((each) => ({ port: port(each), containerPort: 80 + each })) },
    });
    const published = () =>
      rig.inspect("{{range .HostConfig.PortBindings}}{{(index . 0).HostPort}} {{end}}");

    it("follow a saved plan, also for an image that is given by name", async () => {
      const [program, plan] = [{ args: { image: IMAGES[1] } }, join(scratchFolder(), "plan.json")];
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

    describe("keep its data", () => {
      before(() => rig.begin({}));
      const keeps = (title: string, work: () => Promise<unknown>) =>
        it(title, () => work().then(rig.hasData));

      keeps("beside a component that has a resource as an output", async () => {
        class Store extends pulumi.ComponentResource {
          constructor(opts: pulumi.ComponentResourceOptions) {
            super("test:index:Store", "store", {}, { provider: opts.provider });
            this.registerOutputs({
              image: new docker.RemoteImage(
                "kept",
                { name: IMAGES[0], keepLocally: true },
                { parent: this },
              ),
            });
          }
        }
        for (const number of [1, 2])
          await rig.up(version(number, { beside: (_, opts) => new Store(opts) }));
        assert.equal(await rig.docker("exec", rig.name, "cat", "/data/saved"), "saved\nsaved");
      });

      keeps("through a failed start, a failed creation and a refresh", async () => {
        // Longer than the test may take: a container that stays down must not be waited for.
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

      keeps("through Ctrl-C between the two containers", async () => {
        await rig.interrupt(publishing(0), 1);
        await rig.up(publishing(0));
      });

      keeps("if only the workspace names the engine", async () => {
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

      keeps("if docker inspect fails", () =>
        rig.withDocker(FAILING_INSPECT, () => rig.up(version(4))),
      );

      keeps(
        "if the container was removed, and ssh adds a line to the engine's answer",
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

      keeps("while another mount covers it, of which the preview warns", async () => {
        const covered: Program = { args: { mounts: [{ type: "tmpfs", target: "/data/" }] } };
        naming(
          "warning",
          await rig.inspect("{{range .Mounts}}{{.Name}}{{end}}"),
        )(await rig.preview(covered));
        await rig.up(covered);
        await rig.up({});
      });

      keeps("and the container, if the new one cannot be made", () =>
        rig.untouched(async () => {
          await assert.rejects(rig.up({ args: { image: "NO SUCH IMAGE" } }), /NO SUCH IMAGE/);
          await assert.rejects(rig.preview({ args: { command: ["echo", ""] } }), /entrypoint/);
          await assert.rejects(
            rig.up({ args: { command: ["echo", Promise.resolve("")] } }),
            /entrypoint/,
          );
        }),
      );

      keeps("under a new name of the resource, which needs an alias", async () => {
        await assert.rejects(rig.up({ resource: "renamed" }), naming("aliases", '"it"'));
        const renamed = version(6, { resource: "renamed", opts: { aliases: [{ name: "it" }] } });
        await rig.up(renamed);
        await rig.unchanged(renamed);
      });
    });

    describe("on a network of its parent", () => {
      const program = { network: { subnet: workshop().subnet } };
      before(() => rig.begin({ network: { internal: true } }));

      it("keep its data when the network is replaced, also by the removal of an argument", async () => {
        await rig.up({ network: {} });
        assert.equal(
          await rig.docker("network", "inspect", "--format", "{{.Internal}}", rig.name),
          "false",
        );
        await rig.up(program);
        await rig.hasData();
      });

      it("reconnect it, but not in an update that leaves it out, or in a refresh", async () => {
        await rig.up(program);
        for (const op of ["create", "update"]) {
          await rig.docker("network", "disconnect", rig.name, rig.name);
          await rig.untouched(async () => {
            await rig.up(program, { exclude: ["**::it*"] });
            await rig.up(program, { target: ["**::other"] });
            await rig.refresh(program);
            assert.deepEqual((await rig.preview(program)).steps, [`${op} it-reconnect`]);
          });
          await rig.up(program);
          assert.equal(await rig.inspect("{{len .NetworkSettings.Networks}}"), "1");
        }
        await rig.unchanged(program);
      });

      it("leave it running if only the step ready is replaced, or if it is protected from a destroy", async () => {
        await rig.untouched(async () => {
          await rig.up(program, { replace: ["**::it-ready"] });
          await rig.up({ ...program, opts: { protect: true } });
          await rig.stack.destroy({ excludeProtected: true });
          await rig.up(program);
        });
      });
    });

    describe("apply a change", () => {
      before(() => rig.begin(publishing(0, 1)));

      it("that a refresh with the program has seen first", async () => {
        await rig.refresh(publishing(0));
        await rig.up(publishing(0));
        assert.equal(await published(), `${port(0)}`);
      });

      it("unless a transformation or a transform ignores it", async () => {
        const ignoring = ({ props, opts }: pulumi.ResourceTransformationResult) => ({
          props,
          opts: pulumi.mergeOptions(opts, { ignoreChanges: ["ports"] }),
        });
        await rig.untouched(async () => {
          await rig.up({ ...publishing(1), opts: { transforms: [ignoring] } });
          for (const offsets of [[1], []])
            await rig.up({ ...publishing(...offsets), opts: { transformations: [ignoring] } });
        });
      });

      it("that a transformation makes to every resource", async () => {
        await rig.up({
          args: { image: IMAGES[0] },
          opts: {
            transformations: [({ props, opts }) => ({ props: { ...props, shmSize: 1 }, opts })],
          },
        });
        assert.equal(await rig.inspect("{{.HostConfig.ShmSize}}"), `${2 ** 20}`);
      });

      it("that removes an argument", async () => {
        const args = { entrypoint: ["sh", "-c", "sleep 99", ""] };
        await rig.up(version(1, { args }));
        await rig.up({ args });
        assert.doesNotMatch(await rig.inspect("{{.Config.Env}}"), /VERSION/);
        assert.deepEqual(
          JSON.parse(await rig.inspect("{{json .Config.Entrypoint}}")),
          args.entrypoint,
        );
        await rig.unchanged({ args });
      });
    });

    describe("wait", () => {
      const fromStart = (count: number) => [
        "sh",
        "-c",
        `echo >>/starts; [ $(wc -l </starts) -ge ${count} ] && exec sleep 999`,
      ];

      it("for a service that restarts five times, before one that depends on it starts", async () => {
        const next = {
          containerName: `${rig.name}-next`,
          image: IMAGES[0],
          network: "none",
          stayUpSec: 0,
          removeVolumes: true,
        };
        const beside: Program["beside"] = (it, opts) =>
          new Container("next", next, { ...opts, dependsOn: it });
        await rig.up({ args: { command: fromStart(6), stayUpSec: 3 }, beside });
        assert.equal(await rig.inspect("{{.RestartCount}} {{.State.Status}}"), "5 running");
        const created = await rig.docker("inspect", "--format", "{{.Created}}", next.containerName);
        assert.ok(Date.parse(created) > Date.parse(await rig.inspect("{{.State.StartedAt}}")));
      });

      it("again for one that has failed, after a restart", async () => {
        const program: Program = { args: { command: fromStart(2), restart: "no", stayUpSec: 3 } };
        await assert.rejects(rig.up(program), /code 1/);
        assert.ok((await rig.preview(program)).steps.includes("create it-restart"));
        await rig.up(program);
        await rig.unchanged(program);
      });
    });

    it("fail after its removal until a refresh recreates it, and keep one that uses its name", async () => {
      const beside: Program["beside"] = ({ containerName }, opts) => {
        const args = { image: IMAGES[0], network: "none", stayUpSec: 0, removeVolumes: true };
        new Container(
          "user",
          { ...args, containerName: `${rig.name}-user`, environment: { DB: containerName } },
          opts,
        );
      };
      const id = () => rig.docker("inspect", "--format", "{{.Id}}", `${rig.name}-user`);
      await rig.begin({ beside });
      const before = await id();
      await rig.docker("rm", "--force", rig.name);
      assert.deepEqual((await rig.preview({ beside })).steps, ["create it-missing"]);
      await assert.rejects(rig.up({ beside }), naming(rig.name, "--refresh"));
      await rig.up({ beside }, { exclude: [MISSING_STEPS] });
      await rig.up({ beside }, { refresh: true });
      await rig.hasData();
      assert.equal(await id(), before);
    });

    it("leave a container that someone else starts under its name meanwhile", async () => {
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

    it("leave a volume of someone else, whose name a component wants", async () => {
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

    it("delete its volume with it only if the program says so, and never reuse it after a destroy", async () => {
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
