import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import ts from "typescript";
import * as z from "zod";
import { COMMANDS, PACKAGE_COMMANDS } from "../../docgen/commandsPage.ts";
import { Settings } from "../../stacks/settings/schema.ts";
import { PROJECT } from "../../toolchain/environment.ts";

// A message of components/ reaches the user of the package, and a message of lab/ or stacks/ the
// user of a checkout. links.test.ts checks that the named pages exist, and layout.test.ts that only
// a lab suggests `npx lab`.

interface Message {
  readonly file: string;
  /** The text, with `…` for each value. */
  readonly text: string;
  /** True if the surrounding declaration asks whether the program is a lab. */
  readonly knowsReader: boolean;
}

function textOf(node: ts.Node): string | undefined {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (ts.isTemplateExpression(node))
    return [node.head, ...node.templateSpans.map(({ literal }) => literal)]
      .map(({ text }) => text)
      .join("…");
  if (!ts.isBinaryExpression(node) || node.operatorToken.kind !== ts.SyntaxKind.PlusToken)
    return undefined;
  return [node.left, node.right].map((side) => textOf(side) ?? "…").join("");
}

function messagesIn(file: string): Message[] {
  const source = readFileSync(join(PROJECT, file), "utf8");
  if (file.endsWith(".sh")) {
    const lines = source.split("\n").filter((line) => !/^\s*#/.test(line));
    return lines.map((text) => ({ file, text, knowsReader: false }));
  }
  return ts
    .createSourceFile(file, source, ts.ScriptTarget.Latest, true)
    .statements.flatMap((statement) => {
      const knowsReader = statement.getText().includes("isLab()");
      const messages: Message[] = [];
      const visit = (node: ts.Node): void => {
        const text = textOf(node);
        if (text !== undefined) messages.push({ file, text, knowsReader });
        node.forEachChild(visit);
      };
      visit(statement);
      return messages;
    });
}

const messagesOf = (folders: string): Message[] =>
  globSync(`${folders}/**/*.{ts,sh}`, { cwd: PROJECT }).flatMap(messagesIn);

/** Returns `FILE: MATCH` for each match of a pattern that is not accepted. */
function unknownIn(
  messages: readonly Message[],
  pattern: RegExp,
  isAccepted: (match: RegExpExecArray, message: Message) => boolean,
): string[] {
  const named = messages.flatMap((message) =>
    [...message.text.matchAll(pattern)].map((match) => ({ match, message })),
  );
  assert.notDeepEqual(named, [], `no message matches ${pattern}`);
  const unknown = named.filter(({ match, message }) => !isAccepted(match, message));
  return [...new Set(unknown.map(({ match, message }) => `${message.file}: ${match[0]}`))];
}

/** Returns the dotted path of every property in a JSON schema. */
function pathsIn(schema: unknown, prefix = ""): string[] {
  if (typeof schema !== "object" || schema === null) return [];
  return Object.entries(schema).flatMap(([key, value]) => {
    if (key !== "properties" && key !== "inputProperties") return pathsIn(value, prefix);
    return Object.entries(value).flatMap(([name, inner]) => [
      `${prefix}${name}`,
      ...pathsIn(inner, `${prefix}${name}.`),
    ]);
  });
}

const lastWords = (paths: readonly string[]) =>
  new Set(paths.map((path) => path.split(".").at(-1)));

const hasFlags = (commands: readonly Command[], [, verb, rest = ""]: RegExpExecArray): boolean => {
  const options = commands.find((command) => command.name() === verb)?.options;
  const flags = rest.match(/--[\w-]+/g) ?? [];
  return options !== undefined && flags.every((flag) => options.some(({ long }) => long === flag));
};

describe("a message that suggests deleting a volume", function () {
  this.timeout(20_000);
  it("says that the volume may be the only copy", () => {
    const messages = messagesOf("{components,lab,stacks}");
    const warns = (_: unknown, { text }: Message) => text.includes("only copy");
    assert.deepEqual(unknownIn(messages, /docker volume (rm|prune)/g, warns), []);
  });
});

describe("whatever a message names exists for its reader", function () {
  this.timeout(20_000);
  let ofPackage: Message[];
  let ofCheckout: Message[];
  before(() => {
    ofPackage = messagesOf("components");
    ofCheckout = messagesOf("{lab,stacks}");
  });
  const settings = pathsIn(z.toJSONSchema(Settings, { io: "input", unrepresentable: "any" }));
  const provider = readFileSync(join(PROJECT, "components/provider/schema.json"), "utf8");
  const argumentNames = lastWords(pathsIn(JSON.parse(provider)));
  const ADVISED =
    /\b(?:[Ss]et|[Rr]aise|[Cc]hange|[Rr]emove|[Aa]dd|omit|setting|argument) `?([a-z]+[A-Z]\w*)/g;

  it("a setting with the prefix dockernet:", () => {
    /** The settings that the package reads in any program. */
    const ofAnyProgram = ["probes", "discardData", "acceptClearTraffic"];
    const pattern = /(?<![<\w/-])dockernet:(?!index|compose)([a-z]\w*(?:\.[a-z]\w*)*)/g;
    const exists = ([, path = ""]: RegExpExecArray) =>
      [...settings, ...ofAnyProgram].includes(path);
    assert.deepEqual(unknownIn(ofCheckout, pattern, exists), []);
    assert.deepEqual(
      unknownIn(ofPackage, pattern, (match, { knowsReader }) =>
        knowsReader ? exists(match) : ofAnyProgram.includes(match[1] ?? ""),
      ),
      [],
    );
  });

  it("an argument of a component", () => {
    assert.deepEqual(
      unknownIn(ofPackage, ADVISED, ([, name]) => argumentNames.has(name)),
      [],
    );
  });

  it("a setting of a lab, also in the messages of the Compose project that the lab app runs", () => {
    const ofApp = ofPackage.filter(
      ({ file, knowsReader }) => /^components\/(compose|host\/guard)\//.test(file) && !knowsReader,
    );
    const names = lastWords(settings);
    assert.deepEqual(
      unknownIn([...ofCheckout, ...ofApp], ADVISED, ([, name]) => names.has(name)),
      [],
    );
  });

  it("a subcommand and its flags", () => {
    const commandOf = (name: string) =>
      new RegExp(`npx ${name} ([a-z]+)((?: (?:--[\\w-]+|[A-Z…$]\\S*))*)`, "g");
    const all = [...ofCheckout, ...ofPackage];
    assert.deepEqual(
      unknownIn(all, commandOf("lab"), (match) => hasFlags(COMMANDS, match)),
      [],
    );
    assert.deepEqual(
      unknownIn(all, commandOf("dockernet"), (match) => hasFlags(PACKAGE_COMMANDS, match)),
      [],
    );
  });

  it("a page, which the user of the package finds only by its full path", () => {
    assert.deepEqual(
      unknownIn(ofPackage, /(.?)docs\/\S+/g, ([, before]) => before === ""),
      [],
    );
  });
});
