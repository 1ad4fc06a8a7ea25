import assert from "node:assert/strict";
import { local } from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as current from "../../../components/index.ts";
import { makeRig, type Program, type Rig, released } from "../../support/container/rig.ts";

describe("a container with an explicit Docker provider", function () {
  this.timeout(300_000);
  let rig: Rig;
  before(async () => {
    rig = await makeRig("local");
  });
  after(() => rig.remove());

  /**
   * Creates a Docker provider without a `host` input. DOCKER_HOST is hidden during the call,
   * because the SDK would copy the variable into `host`. The provider's process still gets the
   * variable.
   */
  function providerWithoutHost(args: docker.ProviderArgs): docker.Provider {
    const { DOCKER_HOST } = process.env;
    delete process.env.DOCKER_HOST;
    const provider = new docker.Provider("own", args);
    if (DOCKER_HOST) process.env.DOCKER_HOST = DOCKER_HOST;
    return provider;
  }

  const withProvider = (declare: () => docker.Provider, components = current): Program => ({
    instead: (defaults) => {
      const opts = { provider: declare() };
      const network = new components.BridgeNetwork("net", { networkName: rig.name }, opts)
        .networkName;
      new components.Container("it", { ...defaults, network }, opts);
    },
  });

  it("previews a reconnect after a manual disconnect when the provider sets only registryAuth", async () => {
    const registryAuth = [{ address: "127.0.0.1:1", username: "user", password: "password" }];
    const program = withProvider(() => providerWithoutHost({ registryAuth }));
    await rig.begin(program);
    await rig.docker("network", "disconnect", rig.name, rig.name);
    assert.deepEqual((await rig.preview(program)).steps, ["create it-reconnect"]);
    await rig.up(program);
    assert.equal(await rig.inspect("{{len .NetworkSettings.Networks}}"), "1");
    await rig.unchanged(program);
  });

  it("is not inspected on the default engine during a preview in which the provider's host is not known", async () => {
    const hostFrom = (run: string) => () => {
      const create = `printf %s "\${DOCKER_HOST:-unix:///var/run/docker.sock}"`;
      return providerWithoutHost({
        host: new local.Command("host", { create, triggers: [run] }).stdout,
      });
    };
    await rig.begin(withProvider(hostFrom("first")));
    await rig.docker("network", "disconnect", rig.name, rig.name);
    const { steps } = await rig.preview(withProvider(hostFrom("second")));
    assert.ok(steps.includes("replace host"), `${steps}`);
    assert.ok(!steps.includes("create it-reconnect"), `${steps}`);
  });

  for (const disabled of ["*", "command"]) {
    it(`upgrades from commit 42bc41b without changes, and is reconnected after a disconnect, when the default providers "${disabled}" are disabled`, async () => {
      const declare = () => new docker.Provider("own");
      await rig.stack.destroy();
      await rig.stack.setConfig("pulumi:disable-default-providers", {
        value: JSON.stringify([disabled]),
      });
      await rig.begin(withProvider(declare, (await released("42bc41b")) as typeof current));
      await rig.untouched(() => rig.up(withProvider(declare)));
      await rig.unchanged(withProvider(declare));
      await rig.docker("network", "disconnect", rig.name, rig.name);
      await rig.up(withProvider(declare));
      assert.equal(await rig.inspect("{{len .NetworkSettings.Networks}}"), "1");
    });
  }

  it("can be previewed as part of a HitCounter when all default providers are disabled", async () => {
    await rig.stack.destroy();
    await rig.stack.setConfig("pulumi:disable-default-providers", { value: '["*"]' });
    const names = { redis: `${rig.name}-redis`, web: `${rig.name}-web`, volume: rig.name };
    const { steps } = await rig.preview({
      instead: ({ image }) => {
        const args = { network: "net", images: { redis: image, web: image }, names };
        new current.HitCounter("hits", args, { provider: new docker.Provider("own") });
      },
    });
    for (const step of ["hits-hits-free", "hits-redis-ready", "hits-ready"])
      assert.ok(steps.includes(`create ${step}`), step);
  });
});
