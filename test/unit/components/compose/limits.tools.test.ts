import assert from "node:assert/strict";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { composeConfig } from "../../../../components/compose/read/command.ts";
import { readProject } from "../../../../components/compose/read/readProject.ts";
import { secretSizeProblems } from "../../../../components/compose/read/secretSizes.ts";
import { variableTexts } from "../../../../components/compose/read/variables/inputs.ts";
import { naming } from "../../../support/assertions.ts";
import { composeCommand, writeProject } from "../../../support/compose/projects.ts";
import { fakePrograms } from "../../fakes.ts";

const withWeb = (web: object, more: object = {}) => ({
  services: { web: { image: "example/web", ...web } },
  ...more,
});

describe("the variables of a Compose project", () => {
  const LARGE = "hush".repeat(50_000);
  async function problemsOf(model: object, BLOB = LARGE): Promise<string> {
    const variables = { SMALL: pulumi.secret("hush"), BLOB: pulumi.secret(BLOB) };
    const source = { files: [writeProject(model)] };
    const project = readProject(source, composeCommand(), "/", await variableTexts(variables));
    return (await secretSizeProblems(project.model, variables)).join();
  }

  for (const [key, value] of Object.entries({
    environment: { A: "$SMALL", KEY: "$BLOB" },
    command: "serve $SMALL $BLOB",
    entrypoint: ["$BLOB"],
    healthcheck: { test: "check $BLOB" },
  })) {
    it(`are refused by name if a secret of 200 KB is in ${key}`, async () => {
      const message = await problemsOf(withWeb({ [key]: value }));
      naming(`services.web.${key}`, "128 KiB", "BLOB")({ message });
      assert.doesNotMatch(message, /hush|SMALL/);
    });
  }

  it("may fill a word up to the last byte that Linux takes", async () => {
    const twice = withWeb({ command: ["a$BLOB$BLOB"] });
    assert.equal(await problemsOf(twice, "a".repeat(2 ** 16 - 1)), "");
    naming("131073")({ message: await problemsOf(twice, "ä".repeat(2 ** 15)) });
  });

  it("may have a secret of 200 KB for a file", async () => {
    const secrets = { key: { environment: "BLOB" } };
    assert.equal(await problemsOf(withWeb({ secrets: ["key"] }, { secrets })), "");
  });

  it("are refused by name if a plain value has 200 KB", () => {
    const source = { files: [writeProject(withWeb({}))] };
    assert.throws(
      () => readProject(source, composeCommand(), "/", { BLOB: LARGE }),
      naming("variables", "128 KiB", "BLOB"),
    );
  });
});

describe("the memory of Compose", () => {
  const { folder, program } = fakePrograms();
  const runFake = (script: string, variables = {}): string => {
    program("compose", script);
    const command = [join(folder, "compose")];
    return composeConfig({ command, options: [], folder, variables }).json.trim();
  };

  it("is limited to little more than 1 GiB, and Compose gets its variables unchanged", () => {
    const gibibytes = Number(runFake("ulimit -d")) / 2 ** 20;
    assert.ok(gibibytes >= 1 && gibibytes < 4, String(gibibytes));
    const command = ["sh", "-c", "cat /proc/$$/environ"];
    const variables = { "a.b": "1", IFS: "x" };
    const { json } = composeConfig({ command, options: [], folder, variables });
    naming("a.b=1", "IFS=x")({ message: json });
  });

  it("has no limit on a system without prlimit", () => {
    assert.equal(runFake("ulimit -d", { PATH: folder }), "unlimited");
  });

  const levels = (line: (level: number) => string): string =>
    Array.from({ length: 10 }, (_, index) => `${line(index + 1)}\n`).join("");
  const aliases = levels((n) => `x-${n}: &a${n} [${Array(9).fill(`*a${n - 1}`)}]`);
  const variables = levels((n) => `A${n}=${`\${A${n - 1}}`.repeat(9)}`);
  for (const [what, model, files] of [
    ["aliases", `x-0: &a0 a\n${aliases}services: {web: {image: a}}\n`, {}],
    ["variables", withWeb({}), { ".env": `A0=aaaaaaaaaa\n${variables}` }],
  ] as const) {
    it(`runs out with an error of one line if ${what} multiply`, () => {
      // A lower limit keeps the test short.
      const command = ["prlimit", `--data=${2 ** 28}`, ...composeCommand()];
      assert.throws(
        () => readProject({ files: [writeProject(model, files)] }, command, "/"),
        /^[^\n]*memory[^\n]*1 GiB[^\n]*$/,
      );
    });
  }

  it("is suspected if the system kills Compose, but not if Compose panics", () => {
    assert.throws(() => runFake("kill -9 $$"), naming("SIGKILL", "memory"));
    const panic = "printf 'panic: no map\\n\\ngoroutine 1 [running]:\\nmain.main()\\n' >&2; exit 2";
    assert.throws(() => runFake(panic), /^(?!.*memory).*panic: no map$/);
  });
});
