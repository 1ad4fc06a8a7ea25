import assert from "node:assert/strict";
import type { StoredResource } from "../../../../components/internal/state/resource.ts";
import { engineProblem, type IdentityCheck } from "../../../../lab/operate/state/engineIdentity.ts";
import { recordedResources } from "../../../../lab/operate/state/stackExport.ts";
import { engineSettingProblem } from "../../../../stacks/settings/engineSetting.ts";
import { fakeProgramsOnPath } from "../../fakes.ts";

const DATA = "ab".repeat(32);
const OTHER = "cd".repeat(32);
const ENGINE = { DOCKER_HOST: "unix:///engine" };

describe("the guard against a different engine, a renamed stack or a second state", () => {
  const { program } = fakeProgramsOnPath();

  /**
   * Returns a Pulumi state that records `data` as the engine's identity and `stack` as the owner.
   * Version 1 of the identity script did not print the owner.
   */
  const made = (data: string, stack: string, version = 2): StoredResource[] => [
    {
      id: "x",
      urn: "urn:pulumi:now::dockernet::dockernet:index:EngineIdentity$command:local:Command::engine",
      type: "command:local:Command",
      outputs: {
        stdin: `ADDRESS='unix:///engine'\nOWNER='dockernet/${stack}'\nset -eu`,
        stdout: `<dockernet:1>\nid ${data} host unix:///engine${version === 2 ? ` dockernet/${stack}` : ""}\n</dockernet:1>`,
      },
    },
  ];
  const container: StoredResource = {
    urn: "urn:pulumi:now::dockernet::x",
    type: "docker:index/container:Container",
    id: "x",
  };
  const onHost = {
    ...container,
    urn: "urn:pulumi:now::dockernet::command:remote:Command::x",
    type: "command:remote:Command",
    outputs: { stdin: "OWNER='dockernet/before'\n" },
  };
  const cases: readonly [
    what: string,
    state: StoredResource[],
    answers: Record<string, string>,
    IdentityCheck,
    string?,
  ][] = [
    ["the same engine and stack name", made(DATA, "now"), { ps: "echo a" }, "check"],
    ["a state of an older version", made(DATA, "now", 1), { ps: "echo a" }, "check"],
    ["an up after a rename", made(DATA, "before"), {}, "check", "renamed"],
    [
      "an up after a rename, in a state of an older version",
      made(DATA, "before", 1),
      {},
      "check",
      "renamed",
    ],
    ["an up after a rename, without a local engine", [onHost], {}, "check", "renamed"],
    ["a destroy after a rename", made(DATA, "before"), {}, "same_engine"],
    ["a different engine", made(OTHER, "now"), {}, "same_engine", "other-engine"],
    [
      "an engine that fails requests",
      made(DATA, "now"),
      { network: "exit 1" },
      "same_engine",
      "failing-engine",
    ],
    [
      "an unreachable engine",
      made(DATA, "now"),
      { network: "echo dial unix; exit 1" },
      "same_engine",
      "no-engine",
    ],
    ["a new state", [], {}, "check"],
    ["a state without a record of the engine", [container], { ps: "echo a" }, "check"],
    [
      "a new state while another state's containers exist",
      [],
      { ps: "echo a" },
      "check",
      "other-state",
    ],
    [
      "a new state while another state's networks exist",
      [],
      { ls: "echo a" },
      "check",
      "other-state",
    ],
  ];
  for (const [what, state, answers, question, expected] of cases) {
    it(`reports ${expected ?? "no problem"} for ${what}`, async () => {
      const { ps = ":", ls = ":", network = `echo ${DATA}` } = answers;
      const failure = "Error response from daemon: no store";
      const script = `case "$1 $2" in
        "network inspect") ${network === "exit 1" ? `echo "${failure}" >&2; exit 1` : network} ;;
        "network ls") ${ls} ;;
        info*) echo "id ${DATA} host unix:///engine"; echo "WARNING: No swap limit support" >&2 ;;
        ps*) ${ps} ;;
        esac`;
      program("docker", script);
      const env = { ...ENGINE, PULUMI_BACKEND_URL: "file:///backend" };
      assert.equal((await engineProblem("now", state, question, env))?.id, expected);
    });
  }

  it("treats a missing stack as empty, but throws if the state cannot be read", async () => {
    const { PULUMI_BACKEND_URL } = process.env;
    const pulumi = (said: string) => {
      program("pulumi", `echo "error: ${said}" >&2; exit 255`);
      return recordedResources({ stack: "now" });
    };
    process.env.PULUMI_BACKEND_URL = "s3://nowhere";
    try {
      assert.deepEqual(await pulumi("no stack named 'now' found"), []);
      await assert.rejects(pulumi("connection refused"), /connection refused/);
    } finally {
      if (PULUMI_BACKEND_URL === undefined) delete process.env.PULUMI_BACKEND_URL;
      else process.env.PULUMI_BACKEND_URL = PULUMI_BACKEND_URL;
    }
  });

  for (const [settings, isRefused] of [
    [{}, false],
    [{ "docker:host": "unix:///engine" }, false],
    [{ "docker:host": "tcp://192.0.2.1:2375" }, true],
    [{ "docker:context": "far" }, true],
  ] as const) {
    it(`${isRefused ? "refuses" : "accepts"} the provider settings ${JSON.stringify(settings)}`, () =>
      assert.equal(engineSettingProblem(settings, ENGINE.DOCKER_HOST) !== undefined, isRefused));
  }
});
