import assert from "node:assert/strict";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { defaultPort } from "../../../components/internal/util/identity.ts";
import { messageOf, naming } from "../../support/assertions.ts";
import { describeRepairs } from "../../support/container/repairs.ts";
import { IMAGES, makeRig, type Program, type Rig } from "../../support/container/rig.ts";
import { version } from "../../support/container/steps.ts";
import { acceptOffer } from "../../support/stacks/losses.ts";
import { workshop } from "../../support/workshop.ts";

describe("a container whose program or resource options change", function () {
  this.timeout(300_000);
  let rig: Rig;
  before(async () => {
    rig = await makeRig("local");
  });
  after(() => rig.remove());
  const port = (offset: number) => defaultPort({ project: "rig", stack: rig.name }, 0) + offset;
  const publishing = (...offsets: number[]): Program => ({
    args: { ports: offsets.map((each) => ({ port: port(each), containerPort: 80 + each })) },
  });
  const published = () =>
    rig.inspect("{{range .HostConfig.PortBindings}}{{(index . 0).HostPort}} {{end}}");

  describe("keeps its data", () => {
    before(() => rig.begin({}));
    afterEach(() => rig.hasData());

    it("when another component in the program has a resource as an output", async () => {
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

    it("while a tmpfs mount hides the volume, once that loss is accepted", async () => {
      const covered: Program = { args: { mounts: [{ type: "tmpfs", target: "/data/" }] } };
      const message = await messageOf(rig.preview(covered));
      naming(await rig.inspect("{{range .Mounts}}{{.Name}}{{end}}"))({ message });
      await acceptOffer(rig.stack, message);
      await rig.up(covered);
      await rig.stack.removeConfig("dockernet:discardData");
      await rig.up({});
    });

    it("when the Pulumi resource is renamed, which is refused without an alias", async () => {
      await assert.rejects(rig.up({ resource: "renamed" }), naming("aliases", '"it"'));
      const renamed = version(6, { resource: "renamed", opts: { aliases: [{ name: "it" }] } });
      await rig.up(renamed);
      await rig.unchanged(renamed);
    });
  });

  describe("on a network that its parent component depends on", () => {
    const program = { network: { subnet: workshop().subnet } };
    before(() => rig.begin(program));

    it("keeps running when only its readiness step is replaced, or a destroy skips it as protected", async () => {
      await rig.untouched(async () => {
        await rig.up(program, { replace: ["**::it-ready"] });
        await rig.up({ ...program, opts: { protect: true } });
        await rig.stack.destroy({ excludeProtected: true });
        await rig.up(program);
      });
    });
  });

  describe("with a changed argument", () => {
    before(() => rig.begin(publishing(0, 1)));

    it("is updated even if a refresh has already run the changed program", async () => {
      await rig.refresh(publishing(0));
      await rig.up(publishing(0));
      assert.equal(await published(), `${port(0)}`);
    });

    it("is left untouched by the change if a transformation or a transform ignores it", async () => {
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

    it("gets the value that a transformation sets on every resource", async () => {
      await rig.up({
        args: { image: IMAGES[0] },
        opts: {
          transformations: [({ props, opts }) => ({ props: { ...props, shmSize: 1 }, opts })],
        },
      });
      assert.equal(await rig.inspect("{{.HostConfig.ShmSize}}"), `${2 ** 20}`);
    });

    it("loses its environment variable when the argument `environment` is removed", async () => {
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
});

describeRepairs("local");
