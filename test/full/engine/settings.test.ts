import assert from "node:assert/strict";
import { readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { settingsOf } from "../../../lab/operate/state/environments.ts";
import { parseSettingsFile, readSettingsFile } from "../../../lab/operate/state/settingsFile.ts";
import { parseStackConfig, stackConfigArguments } from "../../../lab/operate/state/stackConfig.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

/** The values of {@link WRITTEN} that a settings file must put in quotes. */
const REFUSED = [
  "1_000",
  "2026_12",
  "1_0.5",
  "010",
  "-010",
  "08",
  "00",
  "0b11",
  "0X1f",
  "-0x1",
  "1_0e3",
  "2026-12-18",
  "2026-1-2",
  "2026-12-18 10:20:30",
  "2026-12-18T10:20:30Z",
  "2026-12-18t1:2:3.4+01:00",
];
/**
 * YAML values as a user would type them. YAML 1.1, YAML 1.2 and Pulumi parse some of these values
 * differently.
 */
const WRITTEN = [
  ...REFUSED,
  "yes",
  "off",
  "y",
  "True",
  "FALSE",
  "~",
  "Null",
  "''",
  "2027",
  "+5",
  "-5",
  "_1",
  "0",
  "0x10",
  "0o10",
  "0b2",
  "1e3",
  "8.0",
  "-0",
  "1e",
  "3.10",
  ".5",
  "5.",
  "05.5",
  "1.10.1",
  "2026-12",
  "12:30:45",
  "12:30",
  "infinity",
  "nan",
  "!!str 010",
  '"2026-12-18"',
  "02:42:ac:11:00:02",
  "192.168.1.1/24",
];
/**
 * A settings file that `SAVED` stores with different line endings, byte order marks and encodings.
 */
const TEXT = "config:\r\n  # für\r\n  dockernet:labs: [ports]\r\n";
const UTF16 = Buffer.from(`\ufeff${TEXT}`, "utf16le");
const SAVED = [
  TEXT,
  TEXT.replaceAll("\r\n", "\r"),
  `\ufeff${TEXT}`,
  UTF16,
  Buffer.from(UTF16).swap16(),
];

describe("the settings file parser, compared with the real Pulumi CLI", function () {
  this.timeout(120_000);
  const cwd = scratchFolder();
  const env = { PULUMI_BACKEND_URL: `file://${cwd}`, PULUMI_CONFIG_PASSPHRASE: "" };
  const file = join(cwd, "Pulumi.mine.yaml");
  const pulumi = (...args: string[]) => run("pulumi", [...args, "--non-interactive"], { cwd, env });
  const read = async (content: string | Buffer) => {
    writeFileSync(file, content);
    return parseStackConfig(JSON.parse(await pulumi(...stackConfigArguments("mine"))));
  };

  before(async () => {
    writeFileSync(join(cwd, "Pulumi.yaml"), "name: dockernet\nruntime: nodejs\n");
    await pulumi("stack", "init", "mine");
  });

  it("refuses the numbers and dates that Pulumi changes, by line and key, and reads all other ambiguous values as Pulumi does", async () => {
    const lines = WRITTEN.map(
      (value, at) => `  dockernet:a${at}: ${value}\n  dockernet:b${at}: { k: ${value} }\n`,
    );
    const passed = await read(`config:\n${lines.join("")}`);
    for (const [at, value] of WRITTEN.entries()) {
      const { values, problems } = parseSettingsFile("", Buffer.from(`config:\n${lines[at]}`));
      const a = `a${at}`;
      const b = `b${at}`;
      const isRefused = REFUSED.includes(value);
      assert.deepEqual(values, isRefused ? {} : { [a]: passed[a], [b]: passed[b] }, value);
      assert.deepEqual(
        problems.map((problem) => [problem.split(": ", 2).join(" "), problem.includes(value)]),
        isRefused ? [`:2 dockernet:${a}`, `:3 dockernet:${b}.k`].map((place) => [place, true]) : [],
        value,
      );
    }
  });

  it("refuses each variable that Pulumi would pass with another text", async () => {
    const plain = WRITTEN.filter((value) => !/^(['"!~]|Null)/.test(value));
    const fileWith = (values: readonly string[]): string =>
      `config:\n  dockernet:app:\n    variables:\n${values.map((value, at) => `      V${at}: ${value}\n`).join("")}`;
    const { variables } = JSON.parse((await read(fileWith(plain))).app ?? "");
    const changed = plain.filter((value, at) => String(variables[`V${at}`]) !== value);
    const isRefused = (value: string): boolean =>
      parseSettingsFile("", Buffer.from(fileWith([value]))).problems.length > 0;
    assert.deepEqual(plain.filter(isRefused), changed);
  });

  it("reads CRLF and CR line endings, a byte order mark and UTF-16 as Pulumi does", async () => {
    for (const content of SAVED) {
      const { values } = parseSettingsFile("", Buffer.from(content as string));
      assert.deepEqual(
        [values, await read(content)],
        [{ labs: '["ports"]' }, { labs: '["ports"]' }],
      );
    }
  });

  it("stops `npx pulumi` before Pulumi rewrites an unquoted 8.0 as 8", async () => {
    const environment = uniqueName("test");
    const own = settingsOf(environment);
    const text = "config:\n  dockernet:app: {variables: {TAG: 8.0}}\n";
    writeFileSync(own, text);
    try {
      for (const words of [
        `stack init ${environment}`,
        `stack select --create ${environment}`,
        `config set --stack ${environment} probes false`,
      ]) {
        const command = run("npx", ["pulumi", ...words.split(" ")], { cwd: PROJECT, env });
        await assert.rejects(command, /TAG.*"8\.0"/);
        assert.equal(readFileSync(own, "utf8"), text);
      }
    } finally {
      rmSync(own);
    }
  });

  it("reads a value that `npx pulumi config set` wrote before the first update, and refuses a file over 128 KiB", async () => {
    const environment = uniqueName("test");
    const own = settingsOf(environment);
    writeFileSync(own, "config: {}\n");
    try {
      const set = [
        "pulumi",
        "config",
        "set",
        "--stack",
        environment,
        "dockernet:publishAddress",
        "127.0.0.1",
      ];
      await run("npx", set, { cwd: PROJECT, env });
      assert.deepEqual(readSettingsFile(environment)?.values, { publishAddress: "127.0.0.1" });
      truncateSync(own, 50 * 2 ** 20);
      assert.match(readSettingsFile(environment)?.problems.join() ?? "", /at most 128 KiB/);
    } finally {
      rmSync(own);
    }
  });
});
