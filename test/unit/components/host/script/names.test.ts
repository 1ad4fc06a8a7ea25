import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { unframed } from "../../../../../components/internal/shell/frame.ts";
import {
  assignments,
  LOCAL_PREAMBLE,
  readScript,
  withoutComments,
} from "../../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../../fakes.ts";

const urlOf = (path: string) => new URL(`../../../../../${path}`, import.meta.url);

const OFFERED_FUNCTIONS = ["drifted", "echo", "existed", "lost", "repairing", "timeout"];
const OFFERED_VARIABLES = ["LC_ALL", "PATH", "PULUMI_COMMAND_STDOUT", "VERB"];

const unprefixed = (names: readonly string[]) =>
  [...new Set(names)].filter((name) => !name.startsWith("dockernet_")).sort();

const captured = (code: string, pattern: RegExp) =>
  [...code.matchAll(pattern)].flatMap(([, names = ""]) => names.trim().split(" "));

function namesIn(script: string) {
  // Single quotes enclose the programs of awk and Node.js, whose variables are not the shell's.
  const code = withoutComments(script)
    .replaceAll(/ # .*/g, "")
    .replaceAll(/'[^']*'|-v \w+=/g, "");
  const assigned = captured(code, /(?:^|[\s;({])(\w+)=/gm);
  const declared = captured(code, /^ *(?:local|read -r) ([\w ]+)\b/gm);
  const looped = captured(code, /\bfor (\w+) in /g);
  return {
    functions: unprefixed(captured(code, /^ *(\w+)\(\)/gm)),
    variables: unprefixed([...assigned, ...declared, ...looped]),
  };
}

describe("the names that HostScript adds to a user's script", () => {
  const ofEmptyFile = readScript(new URL("file:///dev/null"));

  it("begin with dockernet_, apart from the offered names", () => {
    assert.deepEqual(namesIn(LOCAL_PREAMBLE + withVerbs(ofEmptyFile)), {
      functions: OFFERED_FUNCTIONS,
      variables: OFFERED_VARIABLES,
    });
  });

  it("are all in the reference, if they are offered", () => {
    const page = readFileSync(urlOf("docs/reference/HostScript.md"), "utf8");
    const inputs = ["STEP", "EXPECTED", "SUBJECT", "MACHINE", "STORAGE"];
    const offered = [...OFFERED_FUNCTIONS, ...OFFERED_VARIABLES, ...inputs];
    assert.deepEqual(
      offered.filter((name) => !page.includes(`\`${name}`)),
      [],
    );
  });
});

describe("a user's script with everyday names", () => {
  const { sh } = fakePrograms();
  const run = (script: string, verb: string, variables = {}) => {
    const id = `names-${process.pid}`;
    const all = { STEP: id, dockernet_object: id, dockernet_run: "run", ...variables };
    return sh(`${assignments(all)}\n${withVerbs(`check() { :; }\n${script}`)}`, { verb });
  };

  it("finds its own values of folder, lock, kept and other variables in every verb", () => {
    const names = "folder lock kept held code file prefix wrong undone FRAME_END SYSTEM_PATH";
    const values = names.replaceAll(/\w+/g, "own-$&");
    const script = `${names.replaceAll(/\w+/g, "$&=own-$&")}
      tell() { echo ${names.replaceAll(/\w+/g, '"$$$&"')} >&2; }
      up() { tell; }; down() { tell; }; holds() { tell; }`;
    for (const verb of ["up", "update", "holds", "down"])
      assert.deepEqual(run(script, verb).stderr, `${values}\n`, verb);
  });

  it("calls its own functions run, tidy and others, which nothing else calls", () => {
    const names = "run tidy verb undo late alone expected mark bounded framed unframed".split(" ");
    const functions = names.map((name) => `${name}() { echo ${name}; }`).join("\n");
    const script = `${functions}\nup() { ${names.join("; ")}; }\ndown() { :; }`;
    const { status, stdout } = run(script, "up");
    run(script, "down");
    assert.deepEqual([status, unframed(stdout)], [0, names.join("\n")]);
  });

  it("fails if its output does not match an `expected` that begins with a dash", () => {
    const statusAfter = (line: string) =>
      run(`up() { printf '%s\\n' '${line}'; }\ndown() { :; }`, "up", { EXPECTED: "--+A" }).status;
    assert.deepEqual([statusAfter("--A"), statusAfter("B")], [0, 1]);
    run("down() { :; }", "down");
  });
});
