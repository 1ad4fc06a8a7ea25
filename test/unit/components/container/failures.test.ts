import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { secretsOf } from "../../../../components/container/args/secrets.ts";
import { lastLines } from "../../../../components/container/watch/report.ts";
import { asRefusal } from "../../../../components/internal/pulumi/sdk.ts";
import { causeOf } from "../../../../components/internal/util/userError.ts";

describe("the output of a failed container", () => {
  const CASES: [variable: string, printed: string, shown: string][] = [
    ["DB=correct-horse", "login correct-horse failed", "login [secret] failed"],
    ["DB_PASSWORD=abcd", "login abcd failed", "login [secret] failed"],
    ["URL=postgres://shop:battery@db/shop", "bad password battery.", "bad password [secret]."],
    ["DSN=host=db;password=battery;", "bad password battery.", "bad password [secret]."],
    ["PEM=first-line\nsecond-line", "a second-line b", "a [secret] b"],
    ["DEBUG=1", "exit code 1", "exit code 1"],
    ["ALLOW_EMPTY_PASSWORD=true", "retry: true", "retry: true"],
    ["PORT=5432", "port 5432 is closed", "port 5432 is closed"],
  ];
  for (const [variable, printed, shown] of CASES) {
    it(`is "${shown}" with the secret variable ${JSON.stringify(variable)}`, async () => {
      const secrets = await secretsOf({ envs: [pulumi.secret(variable)] }, {});
      assert.equal(lastLines(printed, secrets), shown);
    });
  }

  it("has secret files and secret words of the command masked, but no plain variable", async () => {
    const uploads = [{ file: "/key", content: "uploaded\n" }];
    const secrets = await secretsOf(
      { envs: [pulumi.output("MODE=production")], uploads },
      { command: ["server", pulumi.secret("argument")], mountedSecrets: ["mounted\n"] },
    );
    assert.equal(
      lastLines("server production uploaded mounted argument", secrets),
      "server production [secret] [secret] [secret]",
    );
  });
});

describe("an error that is thrown inside an output", () => {
  it("keeps its message and its identity, and has no stack trace", () => {
    const error = asRefusal(new Error("no answer")) as Error;
    error.message = `error serializing property: ${error.message}`;
    assert.deepEqual([error.message, error.stack], ["no answer", "no answer"]);
    assert.equal(asRefusal(error), error);
  });

  it("keeps its stack trace if it is a programming error", () => {
    assert.match(`${(asRefusal(new TypeError("a")) as Error).stack}`, /\n +at /);
  });
});

describe("the cause of a caught error", () => {
  it("is never a programming error", () => {
    assert.equal(causeOf(new Error("no answer")), "no answer");
    assert.throws(() => causeOf(new TypeError("a")), TypeError);
  });
});
