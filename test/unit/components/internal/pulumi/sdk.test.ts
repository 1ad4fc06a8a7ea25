import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import type { Session } from "node:inspector";
import { createRequire } from "node:module";
import { setTimeout } from "node:timers/promises";
import { runInThisContext } from "node:vm";
import * as pulumi from "@pulumi/pulumi";
import { BridgeNetwork } from "../../../../../components/index.ts";
import { construct } from "../../../../../components/internal/pulumi/construct.ts";
import * as sdk from "../../../../../components/internal/pulumi/sdk.ts";
import { PROJECT } from "../../../../../toolchain/environment.ts";
import { recordResources } from "../../../../support/stacks/registered.ts";

const runModule = (program: string) =>
  spawnSync(process.execPath, ["--input-type=module", "-e", program], {
    cwd: PROJECT,
    encoding: "utf8",
  });

describe("the Pulumi SDK's internals", function () {
  this.timeout(20_000);
  beforeEach(() => recordResources());
  const component = (type: string, name: string, opts = {}) =>
    new pulumi.ComponentResource(`t:i:${type}`, name, {}, opts);

  it("are used only in internal/pulumi/sdk.ts", () => {
    const internals =
      /@pulumi\/pulumi\/(?!provider\/|errors)|getMonitor|pulumi:pulumi:read|["'.]__[a-z]|\.isKnown|\.promise\(/;
    const files = globSync(`${PROJECT}/{components,stacks}/**/*.ts`).filter((file) =>
      internals.test(readFileSync(file, "utf8")),
    );
    assert.deepEqual(
      files.map((file) => file.replace(/.*\/components\//, "")),
      ["internal/pulumi/sdk.ts"],
    );
  });

  it("yield every URN that a child may have through its own and its parent's aliases", async () => {
    const parent = component("App", "shop", { aliases: [{ name: "store", type: "t:i:Old" }] });
    const child = component("Db", "shop-db", { parent, aliases: [{ name: "sql" }] });
    const urns = (await sdk.possibleUrns(child)).map((urn) => urn.replace(/.*?t:i:/, ""));
    assert.deepEqual(urns, [
      "App$t:i:Db::shop-db",
      "App$t:i:Db::sql",
      "Old$t:i:Db::store-db",
      "Old$t:i:Db::sql",
    ]);
  });

  it("let a component wait for the children of its dependencies", async () => {
    const seen = await recordResources();
    const networkName = setTimeout(100, "late");
    const dependsOn = new BridgeNetwork("net", { networkName });
    await sdk.awaitDependencies(component("App", "shop"), { dependsOn });
    assert.ok(seen.some(({ inputs }) => inputs.name === "late"));
  });

  it("detect unknown values, and yield no connection under mocks", async () => {
    assert.equal(await sdk.valueIfKnown({ part: sdk.unknown }), undefined);
    assert.equal(sdk.isUnknown(await sdk.valueWithUnknowns(pulumi.output(sdk.unknown))), true);
    assert.equal(sdk.connection(), undefined);
  });

  it("let dockernet switch off the debugger on Node.js 20, but not on Node.js 22", async () => {
    const hooks = createRequire(import.meta.url)("@pulumi/pulumi/runtime/closure/v8Hooks.js");
    const session: Session = await hooks.getSessionAsync();
    const seen: string[] = [];
    session.on("Debugger.scriptParsed", ({ params }) => seen.push(params.url));
    const { node } = process.versions;
    const pretend = (value: string) => Object.defineProperty(process.versions, "node", { value });
    try {
      for (const version of ["22.12.0", "20.19.0"]) {
        pretend(version);
        await sdk.disableDebuggerOfNode20();
        runInThisContext("0", { filename: version });
      }
    } finally {
      pretend(node);
    }
    assert.deepEqual(seen, ["22.12.0"]);
  });

  it("get short traces only while a resource is constructed, even if the constructor throws", () => {
    class Failing {
      constructor() {
        throw new Error("a transformation");
      }
    }
    const { stackTraceLimit } = Error;
    assert.throws(() => construct(Failing), { stack: /^.*\n.*sdk\.test\.ts.*$/ });
    assert.equal(Error.stackTraceLimit, stackTraceLimit);
  });

  it("keep their log functions and their engine client when a component is constructed", () => {
    const program = `
      import * as pulumi from "@pulumi/pulumi";
      import services from "@pulumi/pulumi/proto/engine_grpc_pb.js";
      const { log } = pulumi;
      const functions = () => [log.info, log.warn, log.error, services.EngineClient.prototype.log];
      const before = functions();
      await pulumi.runtime.setMocks({ newResource: () => ({ id: "a", state: {} }), call: () => ({}) });
      const { BridgeNetwork } = await import("${PROJECT}/components/index.ts");
      new BridgeNetwork("net", { networkName: "net", subnet: "172.30.5.0/24" });
      console.log(functions().map((each, index) => each === before[index]).join());`;
    assert.equal(runModule(program).stdout, "true,true,true,true\n");
  });

  it("let dockernet log for a resource that failed to register, and not after the update", () => {
    const program = `
      import grpc from "@grpc/grpc-js";
      import * as pulumi from "@pulumi/pulumi";
      import services from "@pulumi/pulumi/proto/engine_grpc_pb.js";
      import empty from "google-protobuf/google/protobuf/empty_pb.js";
      import { logWarning } from "${PROJECT}/components/internal/pulumi/log.ts";
      process.on("unhandledRejection", () => undefined);
      const cli = new grpc.Server();
      cli.addService(services.EngineService, {
        log({ request }, done) {
          console.log(request.getMessage());
          done(null, new empty.Empty());
        },
      });
      cli.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), async (_, port) => {
        pulumi.runtime.resetOptions("p", "s", 1, "127.0.0.1:" + port, "", false, "o");
        const { promise: urn, resolve: register } = Promise.withResolvers();
        const pending = logWarning("pending", { urn: pulumi.output(urn) });
        await logWarning("unregistered", { urn: pulumi.output(Promise.reject(new Error())) });
        await logWarning("in time");
        pulumi.runtime.terminateRpcs();
        register("urn");
        await Promise.all([pending, logWarning("late")]);
        process.exit(0);
      });`;
    const { stdout, stderr } = runModule(program);
    assert.deepEqual([stdout, stderr], ["unregistered\nin time\n", ""]);
  });

  it("skip the trace of a call that fails after the update, but of no other error", () => {
    const program = `
      import grpc from "@grpc/grpc-js";
      import * as pulumi from "@pulumi/pulumi";
      import { isErrorAlreadyReported } from "@pulumi/pulumi/cmd/run/error.js";
      import { prepareSdk } from "${PROJECT}/components/internal/pulumi/sdk.ts";
      process.env.PULUMI_NODEJS_MONITOR = "127.0.0.1:1";
      process.on("unhandledRejection", (error) => console.log(isErrorAlreadyReported(error)));
      prepareSdk();
      const fail = (code) => {
        Promise.reject(Object.assign(new Error(), { code, metadata: new grpc.Metadata() }));
        return new Promise(setImmediate);
      };
      await fail(grpc.status.UNAVAILABLE);
      pulumi.runtime.terminateRpcs();
      await fail(grpc.status.UNAVAILABLE);
      await fail(grpc.status.INVALID_ARGUMENT);`;
    assert.equal(runModule(program).stdout, "false\ntrue\nfalse\n");
  });

  it("cause an error if a private field is missing, or ignoreChanges is read too early", () => {
    const changed = component("App", "changed");
    Reflect.deleteProperty(changed, "__data");
    assert.throws(() => sdk.declareChildrenAsync(changed, async () => undefined), /__data/);
    assert.throws(() => [...sdk.deferredIgnoreChanges().list], /ignoreChanges/);
  });
});
