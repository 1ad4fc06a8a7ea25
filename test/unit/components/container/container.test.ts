import assert from "node:assert/strict";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { secret } from "@pulumi/pulumi";
import { containerInputs } from "../../../../components/container/args/inputs.ts";
import { anonymousVolumesToMount } from "../../../../components/container/args/mounts.ts";
import { Container, type ContainerArgs } from "../../../../components/container/Container.ts";
import { digestsOf } from "../../../../components/container/declare/changes.ts";
import { refuseLargeTexts } from "../../../../components/container/declare/processSize.ts";
import { adviceOnArguments } from "../../../../components/container/watch/advice.ts";
import { startReport } from "../../../../components/container/watch/report.ts";
import { timeLimitSec } from "../../../../components/container/watch/wait.ts";
import { messageOf, naming } from "../../../support/assertions.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  refusalOf,
  resolved,
} from "../../../support/stacks/registered.ts";

describe("Container's argument handling", () => {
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

  it("adds KILL along with SETUID, unless init is off or dropCapabilities lists KILL", async () => {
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

  const LARGE = "hush".repeat(2 ** 15);
  for (const [named, args] of Object.entries<Partial<ContainerArgs>>({
    BLOB: { environment: { BLOB: secret(LARGE) } },
    command: { command: ["echo", secret(LARGE)] },
    entrypoint: { entrypoint: secret([LARGE]) },
    healthcheck: { healthcheck: LARGE },
  })) {
    it(`refuses 128 KiB in ${named}, and shows no value`, async () => {
      const component = make({});
      const inputs = containerInputs(component, {
        containerName: "it",
        image: "it",
        network: "none",
        ...args,
      });
      const message = await messageOf(refuseLargeTexts(component, inputs));
      for (const value of [named, "128 KiB"]) naming(value)({ message });
      assert.doesNotMatch(message, /hush/);
      await resolved(component.containerId);
    });
  }

  it("allows time for all retries of the health check, unless healthTimeoutSec is set", async () => {
    const healthcheck = {
      tests: ["CMD", "true"],
      interval: "1m30s",
      retries: 2,
      startPeriod: "500ms",
    };
    assert.equal(await timeLimitSec({ healthcheck }), 60 + 181);
    assert.equal(await timeLimitSec({ healthcheck, healthTimeoutSec: 7 }), 7);
  });

  it("resolves ~ and relative bind sources to absolute paths on the workstation", async () => {
    const mounts = ["~/a", ".", "./b/c"].map((source) => ({
      type: "bind" as const,
      source,
      target: "/x",
    }));
    const { volumes } = await inputsFor({ mounts });
    const paths = (volumes as { hostPath: string }[]).map(({ hostPath }) => hostPath);
    assert.deepEqual(paths, [join(homedir(), "a"), resolve(), resolve("b/c")]);
  });

  it("refuses invalid arguments with an error that names the wrong value or setting", () => {
    const wrong: readonly (readonly [Partial<ContainerArgs>, string])[] = [
      [{ command: ["redis-server", "--save", ""] }, "entrypoint"],
      [{ workingDir: "app" }, '"app"'],
      [{ secrets: [{ name: "token", content: "" }] }, "token"],
      [{ probeTimeoutSec: 0 }, "got 0"],
      [{ stopGraceSec: -1 }, "-1"],
      [{ healthcheck: { tests: ["curl", "localhost"] } }, "CMD-SHELL"],
      [{ healthcheck: { tests: ["CMD", "true"], interval: "10" } }, '"10"'],
      [{ healthcheck: { tests: ["CMD", "true"], retries: 0 } }, "retries"],
      [{ ports: [{ port: 0, lastPort: 3, containerPort: 80 }] }, "got 0"],
      [{ envFiles: ["missing.env"] }, "missing.env"],
      [{ network: "container:db", networks: [{ name: "back" }] }, "container:db"],
    ];
    for (const [args, value] of wrong)
      naming(value)({ message: refusalOf(seen, () => make(args)) });
  });

  it("normalizes the slashes in workingDir, as Docker does", async () => {
    assert.equal((await inputsFor({ workingDir: "/srv//app/" })).workingDir, "/srv/app");
  });

  it("computes digests that ignore the order of capabilities, but not of health check arguments", () => {
    const [one, other] = [
      ["a", "b"],
      ["b", "a"],
    ].map((words) => digestsOf({ capabilities: { adds: words }, healthcheck: { tests: words } }));
    assert.equal(one?.get("capabilities"), other?.get("capabilities"));
    assert.notEqual(one?.get("healthcheck"), other?.get("healthcheck"));
  });

  it("computes the same digests as earlier releases, so that an upgrade replaces no container", async () => {
    const inputs = await inputsFor({
      healthcheck: "true",
      cpus: 1,
      publish: { port: 80, containerPort: 80 },
      labels: { a: "b" },
      extraHosts: { a: "::1" },
      user: "1",
    });
    assert.deepEqual(`${digestsOf(inputs)}`.split("&"), [
      "capabilities=fee1980b6a",
      "cpus=391552c099",
      "healthcheck=b799a1712e",
      "hosts=a9b0548656",
      "init=b5bea41b6c",
      "labels=941a3416db",
      "networkMode=30a0924a33",
      "ports=f45d2c38a5",
      "securityOpts=set",
      "user=set",
    ]);
  });

  it("tells security options apart if they include systempaths, which the provider does not read back", () => {
    const lists = [["a"], ["a", "systempaths=unconfined"], ["b", "systempaths=unconfined"]];
    const labels = lists.map((securityOpts) => `${digestsOf({ securityOpts })}`);
    assert.equal(new Set(labels).size, 3);
  });
});

describe("an existing anonymous volume", () => {
  const cases = [
    ["stays mounted if the image declares it", true, {}, true],
    [
      "stays mounted if the program declares it",
      false,
      { volumes: [{ containerPath: "/data/" }] },
      true,
    ],
    ["is unmounted if the program no longer declares it", false, {}, false],
    [
      "is unmounted if a named volume takes its path",
      true,
      { volumes: [{ containerPath: "/data", volumeName: "named" }] },
      false,
    ],
    [
      "is unmounted if a bind mount takes its path",
      true,
      { volumes: [{ containerPath: "/data", hostPath: "/srv" }] },
      false,
    ],
    ["is unmounted if a tmpfs takes its path", true, { tmpfs: { "/data": "" } }, false],
    [
      "is unmounted if a mount added by a Pulumi transformation takes its path",
      true,
      { mounts: [{ type: "bind", target: "/data" }] },
      false,
    ],
  ] as const;
  for (const [title, ofImage, wanted, isMounted] of cases) {
    it(title, () => {
      const all = [{ source: "abc", target: "/data", ofImage }];
      assert.deepEqual(anonymousVolumesToMount(all, wanted as object), isMounted ? all : []);
    });
  }
});

describe("the error report for a container that failed to start", () => {
  const NO_SHELL =
    'OCI runtime exec failed: exec: "sh": executable file not found in $PATH: unknown';
  const cases = [
    { named: "init: false", output: "s6-overlay-suexec: fatal: can only run as pid 1", code: 100 },
    { named: "capabilities", output: "chown: /data: Operation not permitted", code: 1 },
    { named: undefined, output: "Permission denied", code: 1, args: { dropCapabilities: [] } },
    { named: "securityOpts: []", output: 'sudo: The "no new privileges" flag is set', code: 1 },
    { named: "job: true", output: "done", code: 0 },
    { named: 'healthcheck: { tests: ["CMD", …] }', probe: NO_SHELL, args: { healthcheck: "true" } },
    { named: "healthTimeoutSec", args: { stayUpSec: 90 } },
    { named: undefined, output: "\u001b[31msyntax error", code: 2 },
  ];
  for (const { named, output = "", code, probe, args = {} } of cases) {
    it(`suggests ${named ?? "no argument"} for ${JSON.stringify(output || probe || args)}`, () => {
      const Health = { Status: "starting", Log: probe ? [{ ExitCode: -1, Output: probe }] : null };
      const State = {
        Status: code === undefined ? "running" : "exited",
        Running: code === undefined,
        Paused: false,
        Restarting: false,
        Pid: 0,
        ExitCode: code ?? 0,
        StartedAt: "",
        FinishedAt: "",
        OOMKilled: false,
        Health,
      };
      const report = startReport(
        { found: { State }, output, exited: code !== undefined },
        adviceOnArguments(args),
      );
      assert.equal(/`(.*?)`/.exec(report)?.[1], named);
      assert.doesNotMatch(report.replaceAll("\n", ""), /\p{Cc}/u);
    });
  }
});
