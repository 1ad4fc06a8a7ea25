import assert from "node:assert/strict";
import { parseSettingsFile } from "../../../../lab/operate/state/settingsFile.ts";
import { naming } from "../../../support/assertions.ts";

const parse = (text: string | Buffer) =>
  parseSettingsFile("stacks/Pulumi.mine.yaml", Buffer.from(text as string));

describe("a settings file", () => {
  const broken: readonly [what: string, text: string | Buffer, line: number][] = [
    ["a tab as indentation", "config:\n\tdockernet:labs: [ports]\n", 2],
    ["a duplicate key", "config:\n  dockernet:labs: [ports]\n  dockernet:labs: [links]\n", 3],
    [
      "a key with and without its namespace",
      "config:\n  dockernet:labs: [ports]\n  labs: [links]\n",
      3,
    ],
    ["a duplicate nested key", "config:\n  dockernet:ports:\n    port: 80\n    port: 81\n", 4],
    ["a list as the value of config", "config:\n  - dockernet:labs: [ports]\n", 2],
    ["a string as the value of config", "config: none\n", 1],
    ["a list at the top level", "- config\n", 1],
    ["a string at the top level", "# mine\nhello\n", 2],
    ["two YAML documents", "config: {}\n---\nconfig: {}\n", 2],
    [
      "a setting outside of config",
      "config:\n  dockernet:labs: [ports]\ndockernet:publishAddress: 0.0.0.0\n",
      3,
    ],
    [
      "an indented setting below encryptionsalt",
      "config: {}\nencryptionsalt: v1:x\n  dockernet:labs: [ports]\n",
      2,
    ],
    ["an unterminated list", "config:\n  dockernet:labs: [ports\n", 2],
    ["an undefined alias", "config:\n  dockernet:labs: *mine\n", 2],
    ["a misspelled namespace", "config:\n  dockernt:labs: [ports]\n", 2],
    ["a list as a key", "config:\n  dockernet:ports:\n    [a]: 80\n", 3],
    ["an unquoted date, which Pulumi would reformat", environment("2026-12-18"), 4],
    ["a date with a time", environment("2026-12-18 10:20:30"), 4],
    ["an octal number", environment("010"), 4],
    ["a number that JSON cannot represent", environment(".inf"), 4],
    [
      "a secret that would be exposed in the stack's outputs",
      "config:\n  dockernet:ports:\n    subnet:\n      secure: v1:x:y\n",
      4,
    ],
    ["Latin-1 encoding", Buffer.from("config:\n  # für\n", "latin1"), 2],
    ["UTF-16 encoding and no byte order mark", Buffer.from("config:\n", "utf16le"), 1],
    ["a control character", "config:\n  dockernet:labs: [ports]\u0007\n", 2],
    ["exponentially nested aliases", bomb(), 2],
  ];
  for (const [what, text, line] of broken) {
    it(`is refused, with file name and line number, if it has ${what}`, () => {
      const { problems } = parse(text);
      assert.deepEqual(
        problems.map((each) => each.split(": ")[0]),
        [`stacks/Pulumi.mine.yaml:${line}`],
      );
    });
  }

  const RESPELLED =
    "8.0 1.10 0x1F 0X1f -0x1 0o7 0O7 0b_1 12e3 1_0e3 .5 5. +5 -0 089 1_000 True FALSE 2026-12-18 12345678901234567890";
  for (const value of RESPELLED.split(" ")) {
    it(`is refused if a variable is ${value}, and yields that text if the value is in quotes`, () => {
      for (const settingsWith of [environment, variable]) {
        const [message = "", ...others] = parse(settingsWith(value)).problems;
        naming("Pulumi.mine.yaml:4", "RELEASED", `"${value}"`)({ message });
        assert.deepEqual(others, []);
        const { values } = parse(settingsWith(`"${value}"`));
        assert.ok(Object.values(values).join().includes(`"RELEASED":"${value}"`));
      }
    });
  }

  it("is refused if a variable gets 8.0 through an alias or a tag", () => {
    const aliased = "config:\n  overlay: {slowness: &n 8.0}\n  app: {variables: {TAG: *n}}\n";
    for (const text of [aliased, variable("!!float 8.0")])
      naming("app.variables", '"8.0"')({ message: parse(text).problems.join() });
  });

  it("accepts unquoted variables that keep their text, and any spelling in other settings", () => {
    for (const value of ["8080", "-1", "0", "true", "yes", "1.2.3", "v8.0", "_1", "!!str 8.0"])
      assert.deepEqual(parse(variable(value)).problems, [], value);
    const text = "config:\n  hosts: [{slowness: 2.0, sudo: True}]\n";
    assert.deepEqual(parse(text).problems, []);
  });

  for (const [what, text] of [
    ["no content", ""],
    ["only a comment", "# mine\n"],
    ["an empty config", "config:\n"],
    ["a config without settings", "config: {}\n"],
  ]) {
    it(`yields no settings and no problems if it has ${what}, as in Pulumi`, () =>
      assert.deepEqual(parse(text ?? ""), { values: {}, problems: [] }));
  }

  it("yields values as Pulumi formats them, and dockernet is the default namespace", () => {
    const text = [
      "config:",
      "  labs: [ports]",
      "  dockernet:ports: { port: 80 }",
      "  dockernet:config:publishAddress: 0.0.0.0",
      "  prot: 80",
      "  docker:host: unix:///run/docker.sock",
      "  dockernet:swarm: { nodes: 3, environment: { TOKEN: { secure: AAAB } } }",
      "encryptionsalt: v1:x",
    ];
    const swarm = '{"nodes":3,"environment":{"TOKEN":"[secret]"}}';
    assert.deepEqual(parse(text.join("\n")), {
      values: {
        labs: '["ports"]',
        ports: '{"port":80}',
        publishAddress: "0.0.0.0",
        prot: "80",
        swarm,
      },
      salt: "v1:x",
      problems: [],
    });
  });
});

/** Returns a settings file that sets an environment variable of the swarm lab to `value`. */
function environment(value: string): string {
  return `config:\n  dockernet:swarm:\n    environment:\n      RELEASED: ${value}\n`;
}

function variable(value: string): string {
  return `config:\n  dockernet:app:\n    variables:\n      RELEASED: ${value}\n`;
}

/**
 * Returns a "billion laughs" settings file, whose nested YAML aliases expand to a billion strings.
 */
function bomb(): string {
  const lists = Array.from(
    { length: 9 },
    (_, i) => `&l${i + 1} [${Array(10).fill(`*l${i}`).join(", ")}]`,
  );
  return `config:\n  dockernet:labs: [&l0 ports, ${lists.join(", ")}]\n`;
}
