import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import type { RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb.js";
import { Container } from "../../../components/container/Container.ts";
import { RemoteEngine } from "../../../components/host/RemoteEngine.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  settled,
} from "../../support/stacks/registered.ts";
import { recordRequests } from "../../support/stacks/requests.ts";
import { scratchFolder } from "../../support/workshop.ts";

const require = createRequire(import.meta.url);

describe("for compatibility with older Pulumi versions, the components", () => {
  let seen: Registered[];
  let warnings: string[];
  beforeEach(async () => {
    seen = await recordResources();
    warnings = [];
    mock.method(require("@pulumi/pulumi/log"), "warn", (message: string) => warnings.push(message));
  });
  afterEach(() => mock.restoreAll());

  const connection = { host: pulumi.output("10.0.0.9"), hostKey: "ssh-ed25519 AAAA" };
  const engine = (address: pulumi.Input<string>) =>
    new RemoteEngine("far", { host: { kind: "ssh", connection }, address });

  /**
   * Returns the replacement triggers that `program` sends in a preview. Turns on
   * `supportsOutputValues`, because a real CLI accepts outputs with their dependencies and the
   * mocks do not.
   */
  async function previewedTriggers(program: () => unknown): Promise<unknown[]> {
    const store = require("@pulumi/pulumi/runtime/state").getStore();
    mock.property(store, "supportsOutputValues", true);
    mock.property(store.settings.options, "dryRun", true);
    const requests = recordRequests() as unknown as RegisterResourceRequest[];
    program();
    await settled(seen);
    return requests.flatMap((request) => request.getReplacementTrigger()?.toJavaScript() ?? []);
  }

  it("send a plain value as the replacement trigger of a RemoteEngine and of an image on it", async () => {
    const source = { reference: "nginx" };
    const triggers = await previewedTriggers(
      () => new ServiceImage("nginx", { source }, engine(connection.host).options),
    );
    assert.deepEqual(triggers, ["10.0.0.9", "10.0.0.9"]);
    assert.deepEqual(warnings, []);
  });

  it("send a plain value as the replacement trigger of a Container", async () => {
    const args = { containerName: "web", image: "sha256:1", network: "bridge" };
    const triggers = await previewedTriggers(
      () => new Container("web", args, { replacementTrigger: connection.host }),
    );
    assert.deepEqual(triggers, ["10.0.0.9"]);
  });

  it("send a secret replacement trigger as a secret", async () => {
    const triggers = await previewedTriggers(() => engine(pulumi.secret("10.0.0.9")));
    assert.deepEqual(triggers.map(pulumi.runtime.isRpcSecret), [true]);
  });

  it("send an unknown replacement trigger as unknown", async () => {
    const triggers = await previewedTriggers(() =>
      engine(pulumi.output<string>(require("@pulumi/pulumi").unknown)),
    );
    assert.deepEqual(triggers, [pulumi.runtime.unknownValue]);
  });

  it("warn once if the Pulumi CLI does not support replacement triggers", async () => {
    const deny = (_: unknown, answer: (error: null, response: object) => void) =>
      answer(null, { getHassupport: () => false });
    mock.method(pulumi.runtime.getMonitor() ?? assert.fail(), "supportsFeature", deny);
    await previewedTriggers(() => engine("10.0.0.9"));
    assert.equal(warnings.length, 1);
    assert.match(warnings.join(), /3\.212\.0/);
  });

  it("omit the provenance option and warn if @pulumi/docker is 5.0.0, which lacks it", async () => {
    mock.property(require("@pulumi/docker/package.json"), "version", "5.0.0");
    const context = scratchFolder();
    writeFileSync(join(context, "Dockerfile"), "FROM scratch\n");
    new ServiceImage("web", { source: { repository: "web", context } });
    await settled(seen);
    assert.deepEqual(inputsOf(seen, "docker:index/remoteImage:RemoteImage", "web").build, {
      context,
      buildArgs: {},
    });
    assert.match(warnings.join(), /5\.1\.0/);
  });
});
