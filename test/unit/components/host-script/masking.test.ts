import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { assessDrift } from "../../../../components/host-script/drift.ts";
import { maskProbeSecrets, secretsOf } from "../../../../components/host-script/masking.ts";
import { withVerbs } from "../../../../components/host-script/verbs.ts";
import { assignments } from "../../../../components/shell/scriptText.ts";

describe("masking secrets in a drift probe's message", () => {
  /**
   * Runs the shell code `holds` as a drift probe with a secret variable, and returns the result.
   */
  async function answerOf(holds: string, SECRET: string) {
    const stdin = `${assignments({ NAME: "db", SECRET })}\n${withVerbs(`holds() { ${holds}; }`)}`;
    const { answer } = await assessDrift({
      host: { kind: "local" },
      subject: undefined,
      last: { urn: "", stdin, stdout: "<dockernet:1>\ntoken 0123456789abcdef\n</dockernet:1>" },
      stdin: pulumi.output(stdin),
      isProbed: true,
      hasExisted: Promise.resolve(false),
      secretsIn: (last) => secretsOf(last, { NAME: "db", SECRET: pulumi.secret(SECRET) }, true),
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

  it("treats a variable's previous value as secret if the program has changed or removed it", async () => {
    const last = {
      urn: "",
      stdin: `${assignments({ A: "old", B: "gone", C: "same" })}\nup() { :; }\nD='text'\n`,
    };
    assert.deepEqual(await secretsOf(last, { A: pulumi.secret("new"), C: "same" }, false), {
      secrets: ["old", "gone"],
      publicValues: ["same"],
    });
  });

  it("shows a public name that is also a word of a changed list, but not the list's line", async () => {
    const NAME = "docker-node1";
    const PEERS = `${NAME} https://192.0.2.1:2379`;
    const last = { urn: "", stdin: `${assignments({ NAME, PEERS })}\n`, stdout: `${NAME}: up` };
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
