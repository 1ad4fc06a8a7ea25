import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type EnvFile, readEnvFile } from "../../../../components/container/args/envFile.ts";
import { scratchFolder } from "../../../support/workshop.ts";

describe("reading an env file", () => {
  function read(text: string): EnvFile {
    const file = join(scratchFolder(), ".env");
    writeFileSync(file, text);
    return readEnvFile(file);
  }

  it("parses quotes, comments, escapes and separators as Compose does", () => {
    for (const [text, variables] of [
      ["\ufeff# comment\r\n\r\nA=a#b\r\nB=b # comment\r\n", { A: "a#b", B: "b" }],
      ["export A = c=d\nB=", { A: "c=d", B: "" }],
      ["A='x # \\n $$ $B'", { A: "x # \\n $$ $B" }],
      ['A="a\\n\\"b\\" \\$B" # comment', { A: 'a\n"b" $B' }],
      ["A=costs $5", { A: "costs $5" }],
      ["PATH\nNOT_SET_ANYWHERE\n", { PATH: process.env.PATH }],
      ["A=\"a$$\n# b\\0101\nB=c\" # comment\nC='d\r\ne'", { A: "a$\n# bA\nB=c", C: "d\r\ne" }],
      ["A: b=c\nB : 'd'", { A: "b=c", B: "d" }],
      ["A='it\\'s' B=2", { A: "it's", B: "2" }],
    ] as const) {
      assert.deepEqual(read(text), { variables, warnings: [] }, text);
    }
  });

  function assertWarns(line: string, expected: Readonly<Record<string, string>>): void {
    const { variables, warnings } = read(`FIRST="1\n2"\n${line}\n`);
    assert.deepEqual(variables, { FIRST: "1\n2", ...expected }, line);
    assert.equal(warnings.length, 1, line);
    assert.match(warnings.join(), /line 3/);
    assert.doesNotMatch(warnings.join(), /hunter2/);
  }

  it("parses like earlier releases where Compose differs, and warns without printing the value", () => {
    assertWarns("A=$$hunter2", { A: "$$hunter2" });
    assertWarns("A=$hunter2", { A: "$hunter2" });
    assertWarns('A="hunter2\\a"', { A: "hunter2\\a" });
    assertWarns("A='hunter2\\'", { A: "hunter2\\" });
    assertWarns("A=hunter2\t#b", { A: "hunter2" });
    assertWarns("A:hunter2", {});
    assertWarns("A:hunter2=b", { "A:hunter2": "b" });
  });

  it("warns that a $variable in a value is not expanded", () => {
    assertWarns("A: $hunter2", { A: "$hunter2" });
  });

  it("does not end a line at a lone carriage return, like Compose, and warns about it", () => {
    assertWarns("A=1\rB=hunter2", { A: "1\rB=hunter2" });
    assertWarns("# comment\rA=hunter2", {});
  });

  it("refuses a file of more than 1 MiB, and more than 5000 variables", () => {
    assert.throws(() => read("#".repeat(2 ** 20 + 1)), /1048577/);
    const lines = Array.from({ length: 5001 }, (_, index) => `V${index}=1`);
    assert.throws(() => read(lines.join("\n")), /5001/);
  });

  it("refuses a malformed line, and reports the line's number but not its text", () => {
    for (const line of ['KEY="hunter2', "my hunter2"]) {
      assert.throws(
        () => read(`A=1\n${line}\n`),
        ({ message }: Error) => message.includes("line 2") && !message.includes("hunter2"),
      );
    }
  });
});
