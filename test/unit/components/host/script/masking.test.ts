import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import type { Variables } from "../../../../../components/host/access/lastRun.ts";
import { assessDrift } from "../../../../../components/host/script/drift.ts";
import {
  maskProbeSecrets,
  secretsOf,
  withSecretNames,
} from "../../../../../components/host/script/masking.ts";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { unknown, valueIfKnown } from "../../../../../components/internal/pulumi/sdk.ts";
import { assignments } from "../../../../../components/internal/shell/scriptText.ts";
import { LOCAL_COMMAND } from "../../../../../components/internal/state/resource.ts";
import { scriptRunOf } from "../../../../../components/internal/state/scriptRun.ts";

const runOf = (stdin: string, stdout?: string) =>
  scriptRunOf({
    urn: `urn:pulumi:s::p::${LOCAL_COMMAND}::thing`,
    type: LOCAL_COMMAND,
    outputs: { stdin, stdout },
  });

describe("masking secrets in a drift probe's message", () => {
  /**
   * Runs the shell code `holds` as a drift probe with a secret variable, and returns the result.
   */
  async function answerOf(holds: string, SECRET: string) {
    const stdin = `${assignments({ NAME: "db", SECRET })}\n${withVerbs(`holds() { ${holds}; }`)}`;
    const { answer } = await assessDrift({
      host: { kind: "local" },
      script: new URL(import.meta.url),
      args: { script: new URL(import.meta.url), secretOutput: true },
      variables: { NAME: "db", SECRET: pulumi.secret(SECRET) },
      lastRun: Promise.resolve(
        runOf(stdin, "<dockernet:1>\ntoken 0123456789abcdef\n</dockernet:1>"),
      ),
      code: "",
      stdin: pulumi.output(stdin),
      isProbed: true,
      hasExisted: Promise.resolve(false),
      name: "thing",
      resourceName: "thing",
      isIdle: false,
      holder: undefined,
      whereabouts: Promise.resolve("here"),
    });
    return answer;
  }

  it("masks a secret variable, even if the message's length limit cuts the secret off", async () => {
    for (const secret of [
      "hunter2",
      "a",
      "it's $& \\ (.*",
      "tab\there",
      "one\nB='two'\n",
      "é".repeat(300),
      `x${"é".repeat(300)}`,
    ]) {
      assert.deepEqual(await answerOf('drifted "$NAME lacks $SECRET"', secret), {
        kind: "drifted",
        reason: "db lacks [secret]",
      });
    }
  });

  it("masks secret variables and the script's secret output when the probe fails", async () => {
    const holds = 'set -- $PULUMI_COMMAND_STDOUT; echo "$SECRET: bad $1 $2x, $2"; false';
    assert.deepEqual(await answerOf(holds, "hunter2"), {
      kind: "unknown",
      reason: "[secret]: bad [secret]x, [secret]",
    });
  });

  async function runWith(variables: Variables, secretOutput = false) {
    const all = await valueIfKnown(withSecretNames(variables, secretOutput));
    return runOf(`${assignments(all ?? assert.fail())}\n`, "printed");
  }

  it("shows public values that have changed, are unknown or are gone, beside a secret", async () => {
    const KEY = pulumi.secret("hunter2");
    const last = await runWith({ EXISTS: "no", PORT: "2380", GONE: "peers", KEY });
    const now = { EXISTS: "yes", PORT: pulumi.output(unknown as string), KEY };
    const values = await secretsOf(last, now, false);
    assert.equal(maskProbeSecrets("no peers 2380 hunter2", values), "no peers 2380 [secret]");
  });

  it("masks old and new secrets, whatever has become of their variables", async () => {
    const { secret } = pulumi;
    const before = { A: secret("old-a"), B: secret("old-b"), C: secret("old-c"), D: "old-d" };
    const last = await runWith({ ...before, E: secret("old-e") }, true);
    const now = { A: secret("new-a"), B: "public", D: secret("new-d"), F: secret("new-f") };
    const values = await secretsOf(last, { ...now, E: pulumi.output(unknown as string) }, false);
    for (const text of "old-a old-b old-c old-d old-e new-a new-d new-f printed".split(" "))
      assert.equal(maskProbeSecrets(text, values), "[secret]", text);
  });

  it("treats a changed or removed value as secret if the last run has listed no secrets", async () => {
    const last = runOf(
      `${assignments({ A: "old", B: "gone", C: "same" })}\nup() { :; }\nD='text'\n`,
    );
    assert.deepEqual(await secretsOf(last, { A: pulumi.secret("new"), C: "same" }, false), {
      secrets: ["old", "gone", "new"],
      publicValues: ["same"],
    });
  });

  it("shows a public name that is also a word of a changed list, but not the list's line", async () => {
    const NAME = "docker-node1";
    const PEERS = `${NAME} https://192.0.2.1:2379`;
    const last = runOf(`${assignments({ NAME, PEERS })}\n`, `${NAME}: up`);
    const values = await secretsOf(last, { NAME, PEERS: "another list" }, true);
    assert.equal(
      maskProbeSecrets(`etcd member ${NAME}: no ${PEERS}`, values),
      `etcd member ${NAME}: no [secret]`,
    );
  });

  it("masks overlapping secrets entirely, and the credentials of a URL whose {arch} was filled in", () => {
    assert.equal(maskProbeSecrets("<abcdefgh>", { secrets: ["abcde", "defgh", ""] }), "<[secret]>");
    assert.equal(
      maskProbeSecrets("https://me:pw@mirror/arm64", { secrets: ["https://me:pw@mirror/{arch}"] }),
      "https://[secret]@mirror/arm64",
    );
  });
});
