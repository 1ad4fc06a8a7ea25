import assert from "node:assert/strict";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { Container, type ContainerArgs } from "../../components/Container.ts";
import { engineOf } from "../../components/container/engine.ts";
import { startReport } from "../../components/container/report.ts";
import { inherited, leftBehind } from "../../components/container/volumes.ts";
import { naming } from "../support/assertions.ts";
import { scratchFolder } from "../support/workshop.ts";
import { inputsOf, type Registered, recordResources, refusalOf, resolved } from "./mocks.ts";

describe("the arguments of a Container", () => {
  let seen: Registered[];
  beforeEach(async () => {
    seen = await recordResources();
  });
  const make = (args: Partial<ContainerArgs>) =>
    new Container("it", { containerName: "it", image: "sha256:it", network: "none", ...args });
  const inputsFor = async (args: Partial<ContainerArgs>) => {
    seen.length = 0;
    await resolved(make(args).containerId);
    return inputsOf(seen, "docker:index/container:Container", "it");
  };

  it("bring KILL with SETUID, if init has to pass signals on without it", async () => {
    const cases = [
      [{}, ["CAP_SETUID", "CAP_KILL"]],
      [{ init: false }, ["CAP_SETUID"]],
      [{ dropCapabilities: ["KILL"] }, ["CAP_SETUID"]],
    ] as const;
    for (const [more, adds] of cases) {
      const { capabilities } = await inputsFor({ capabilities: ["SETUID"], ...(more as object) });
      assert.deepEqual((capabilities as { adds: string[] }).adds, adds);
    }
  });

  it("wait for all retries of a health check", async () => {
    const healthcheck = { tests: ["CMD", "true"], interval: "1m30s", retries: 2, startPeriod: "500ms" };
    assert.equal((await inputsFor({ healthcheck })).waitTimeout, 60 + 181);
    assert.equal((await inputsFor({ healthcheck, healthTimeoutSec: 7 })).waitTimeout, 7);
  });

  it("resolve the paths of binds on this host", async () => {
    const mounts = ["~/a", ".", "./b/c"].map((source) => ({ type: "bind" as const, source, target: "/x" }));
    const { volumes } = await inputsFor({ mounts });
    const paths = (volumes as { hostPath: string }[]).map(({ hostPath }) => hostPath);
    assert.deepEqual(paths, [join(homedir(), "a"), resolve(), resolve("b/c")]);
  });

  it("are refused with the wrong value", () => {
    const wrong: readonly (readonly [Partial<ContainerArgs>, string])[] = [
      [{ stopGraceSec: -1 }, "-1"],
      [{ healthcheck: { tests: ["curl", "localhost"] } }, "CMD-SHELL"],
      [{ healthcheck: { tests: ["CMD", "true"], interval: "10" } }, '"10"'],
      [{ healthcheck: { tests: ["CMD", "true"], retries: 0 } }, "retries"],
      [{ ports: [{ port: 0, lastPort: 3, containerPort: 80 }] }, "got 0"],
      [{ envFiles: ["missing.env"] }, "missing.env"],
      [{ network: "container:db", networks: [{ name: "back" }] }, "container:db"],
    ];
    for (const [args, value] of wrong) naming(value)({ message: refusalOf(seen, () => make(args)) });
  });

  it("find the engine of their provider, which reports a failure as one and not as a missing container", async () => {
    const provider = new docker.Provider("other", { host: `unix://${scratchFolder()}/none.sock` });
    const engine = await engineOf(new pulumi.ComponentResource("test:index:It", "it", {}, { providers: [provider] }));
    await assert.rejects(async () => engine?.inspect("it"), /none\.sock/);
  });
});

describe("an anonymous volume", () => {
  const anonymous = [{ type: "volume", source: "abc", target: "/data" }];
  const declared = { volumes: [{ containerPath: "/data/" }] };
  const cases = [
    ["of the image is inherited", {}, {}, true],
    ["of the program is inherited", declared, declared, true],
    ["is left when the program removes its mount", declared, {}, false],
    ["is left for a named one", {}, { volumes: [{ containerPath: "/data", volumeName: "named" }] }, false],
    ["is left for a bind", {}, { volumes: [{ containerPath: "/data", hostPath: "/srv" }] }, false],
    ["is left for memory", {}, { tmpfs: { "/data": "" } }, false],
  ] as const;
  for (const [title, old, wanted, kept] of cases) {
    it(title, () => {
      const both = [inherited, leftBehind].map((each) => each(anonymous, old as object, wanted as object));
      assert.deepEqual(both, kept ? [anonymous, []] : [[], anonymous]);
    });
  }
});

describe("the report of a failed start", () => {
  const NO_SHELL = 'OCI runtime exec failed: exec: "sh": executable file not found in $PATH: unknown';
  const cases = [
    { named: "init: false", output: "s6-overlay-suexec: fatal: can only run as pid 1", code: 100 },
    { named: "capabilities", output: "chown: /data: Operation not permitted", code: 1 },
    { named: undefined, output: "Permission denied", code: 1, args: { dropCapabilities: [] } },
    { named: "securityOpts: []", output: 'sudo: The "no new privileges" flag is set', code: 1 },
    { named: "job: true", output: "done", code: 0 },
    { named: "stayUpSec: 0", probe: NO_SHELL, args: { init: false } },
    { named: 'healthcheck: { tests: ["CMD", …] }', probe: NO_SHELL, args: { healthcheck: "true" } },
    { named: "healthTimeoutSec", args: { stayUpSec: 90 } },
    { named: undefined, output: "\u001b[31msyntax error", code: 2 },
  ];
  for (const { named, output = "", code, probe, args = {} } of cases) {
    it(`names ${named ?? "no argument"} for ${JSON.stringify(output || probe || args)}`, () => {
      const Health = { Status: "starting", Log: probe ? [{ ExitCode: -1, Output: probe }] : null };
      const State = {
        Status: code === undefined ? "running" : "exited",
        ExitCode: code ?? 0,
        OOMKilled: false,
        Health,
      };
      const report = startReport({ found: { State }, output, args, exited: code !== undefined });
      assert.equal(/`(.*?)`/.exec(report)?.[1], named);
      assert.doesNotMatch(report.replaceAll("\n", ""), /\p{Cc}/u);
    });
  }
});
