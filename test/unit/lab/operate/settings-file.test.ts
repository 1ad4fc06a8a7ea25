import assert from "node:assert/strict";
import { parseSettingsFile } from "../../../../lab/operate/state/settingsFile.ts";

const parse = (text: string | Buffer) =>
  parseSettingsFile("stacks/Pulumi.mine.yaml", Buffer.from(text as string));

describe("a settings file", () => {
  const broken: readonly [what: string, text: string | Buffer, line: number][] = [
    ["a tab", "config:\n\tdockernet:labs: [ports]\n", 2],
    ["a key twice", "config:\n  dockernet:labs: [ports]\n  dockernet:labs: [links]\n", 3],
    [
      "a key with and without its namespace",
      "config:\n  dockernet:labs: [ports]\n  labs: [links]\n",
      3,
    ],
    ["a key twice in a map", "config:\n  dockernet:ports:\n    port: 80\n    port: 81\n", 4],
    ["a list for settings", "config:\n  - dockernet:labs: [ports]\n", 2],
    ["a word for settings", "config: none\n", 1],
    ["a list", "- config\n", 1],
    ["a word", "# mine\nhello\n", 2],
    ["two documents", "config: {}\n---\nconfig: {}\n", 2],
    [
      "a setting outside of config",
      "config:\n  dockernet:labs: [ports]\ndockernet:publishAddress: 0.0.0.0\n",
      3,
    ],
    [
      "a setting after the salt",
      "config: {}\nencryptionsalt: v1:x\n  dockernet:labs: [ports]\n",
      2,
    ],
    ["an unterminated list", "config:\n  dockernet:labs: [ports\n", 2],
    ["an undefined alias", "config:\n  dockernet:labs: *mine\n", 2],
    ["a misspelled namespace", "config:\n  dockernt:labs: [ports]\n", 2],
    ["a list as a key", "config:\n  dockernet:ports:\n    [a]: 80\n", 3],
    ["a date, which Pulumi writes in another way", environment("2026-12-18"), 4],
    ["a date with a time", environment("2026-12-18 10:20:30"), 4],
    ["an octal number", environment("010"), 4],
    ["a number that JSON does not have", environment(".inf"), 4],
    [
      "a secret that would be in the outputs",
      "config:\n  dockernet:ports:\n    subnet:\n      secure: v1:x:y\n",
      4,
    ],
    ["letters in Latin-1", Buffer.from("config:\n  # für\n", "latin1"), 2],
    ["UTF-16 without a mark", Buffer.from("config:\n", "utf16le"), 1],
    ["a control character", "config:\n  dockernet:labs: [ports]\u0007\n", 2],
    ["aliases of aliases", bomb(), 2],
  ];
  for (const [what, text, line] of broken) {
    it(`with ${what} is refused with file and line`, () => {
      const { problems } = parse(text);
      assert.deepEqual(
        problems.map((each) => each.split(": ")[0]),
        [`stacks/Pulumi.mine.yaml:${line}`],
      );
    });
  }

  for (const [what, text] of [
    ["nothing", ""],
    ["a comment", "# mine\n"],
    ["an empty config", "config:\n"],
    ["a config without settings", "config: {}\n"],
  ]) {
    it(`with ${what} means all defaults, as for Pulumi`, () =>
      assert.deepEqual(parse(text ?? ""), { values: {}, problems: [] }));
  }

  it("returns values in Pulumi's form, and treats a key without a namespace as this project's", () => {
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

/** Settings with a variable of a service. */
function environment(value: string): string {
  return `config:\n  dockernet:swarm:\n    environment:\n      RELEASED: ${value}\n`;
}

/** Lists of lists that have a billion words when written out. */
function bomb(): string {
  const lists = Array.from(
    { length: 9 },
    (_, i) => `&l${i + 1} [${Array(10).fill(`*l${i}`).join(", ")}]`,
  );
  return `config:\n  dockernet:labs: [&l0 ports, ${lists.join(", ")}]\n`;
}
