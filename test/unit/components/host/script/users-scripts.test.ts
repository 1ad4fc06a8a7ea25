import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { HostScript, type HostScriptArgs } from "../../../../../components/host/HostScript.ts";
import { describeStep } from "../../../../../components/host/script/step.ts";
import { valueIfKnown } from "../../../../../components/internal/pulumi/sdk.ts";
import { unframed } from "../../../../../components/internal/shell/frame.ts";
import { naming } from "../../../../support/assertions.ts";
import { recordResources, refusalOf } from "../../../../support/stacks/registered.ts";
import { fakePrograms } from "../../../fakes.ts";

describe("a user's HostScript", () => {
  const { folder, sh } = fakePrograms();
  const saved = (content: string | Buffer, name = "own.sh"): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const withUp = (body: string): string => `check() { :; }\ndown() { :; }\nup() {\n${body}\n}\n`;

  async function stepOf(content: string | Buffer, args: Partial<HostScriptArgs> = {}) {
    await recordResources();
    return describeStep("own", { script: saved(content), ...args }, { retainOnDelete: true });
  }
  async function run(content: string | Buffer, args: Partial<HostScriptArgs> = {}, verb = "up") {
    const { stdin } = await stepOf(content, args);
    return sh((await valueIfKnown(stdin)) ?? assert.fail(), { verb });
  }
  const resultOf = async (content: string | Buffer) => unframed((await run(content)).stdout);
  const refusalFor = async (content: string | Buffer, args: Partial<HostScriptArgs> = {}) => {
    const make = () => new HostScript("own", { script: saved(content), ...args });
    return { message: refusalOf(await recordResources(), make) };
  };

  describe("with literal text", () => {
    const TEXT = "#!/bin/sh\n\n  # note\n. ./absent.sh\n \nwindows\r\nend";
    const BODIES = {
      ...Object.fromEntries(
        ["<<EOF", "<< EOF", "<< 'EOF'", '<<"EOF"', "<<-EOF", "<<\\EOF", "<<E'O'F"].map((start) => [
          start,
          `cat ${start}\n${TEXT}\nEOF`,
        ]),
      ),
      "a delimiter with a space": `cat <<'THE END'\n${TEXT}\nTHE END`,
      "a delimiter after a tab": `cat <<-EOF\n${TEXT}\n\tEOF`,
      "two here-documents in a line": `cat <<A >/dev/null; cat <<B\nfirst\nA\n${TEXT}\nB`,
      "a here-document in $()": `text=$(cat <<EOF\n${TEXT}\nEOF\n)\necho "$text"`,
      "single quotes": `echo '${TEXT}'`,
      "double quotes": `# Don't pair this quote.\necho "${TEXT}"`,
    };
    for (const [kind, body] of Object.entries(BODIES)) {
      it(`prints the text unchanged: ${kind}`, async () => {
        assert.equal(await resultOf(withUp(body)), TEXT);
      });
    }

    it("includes a file from code, with the literal text of that file unchanged", async () => {
      saved(`show() {\ncat << EOF\n${TEXT}\nEOF\n}`, "library.sh");
      assert.equal(await resultOf(`. ./library.sh\n${withUp("show")}`), TEXT);
    });
  });

  describe("as an editor saves it", () => {
    const PROBE = 'holds() {\n  drifted "é"\n}\n';
    const body = "  greet \\\n    you\n  cat <<-EOF\n\t# é\n\n\tend\n\tEOF";
    const CLEAN = `#!/bin/sh\n. ./greet.sh\n${PROBE}${withUp(body)}`;
    const GREET = 'greet() {\n  echo "hello $1"\n}\n';
    const ACCEPTED: Record<string, (text: string) => string> = {
      LF: (text) => text,
      CRLF: (text) => text.replaceAll("\n", "\r\n"),
      CR: (text) => text.replaceAll("\n", "\r"),
      "a BOM": (text) => `\ufeff${text}`,
      "a BOM, CRLF and no final newline": (text) => `\ufeff${text.trim().replaceAll("\n", "\r\n")}`,
      "no final newline": (text) => text.trim(),
      "a last comment without a newline": (text) => `${text}# end`,
      tabs: (text) => text.replaceAll(/ +(?=[a-z"(])(?!é)(?<!hello )/g, "\t"),
      "spaces after code": (text) => text.replaceAll(/(\.sh|[{}])$/gm, "$1 \t"),
      "indented functions": (text) => text.replaceAll(/^\w+\(/gm, "  $&"),
    };
    for (const [kind, save] of Object.entries(ACCEPTED)) {
      it(`has the result and the probe of the clean file with ${kind}`, async () => {
        saved(save(GREET), "greet.sh");
        assert.equal(await resultOf(save(CLEAN)), "hello you\n# é\n\nend");
        assert.equal((await stepOf(save(CLEAN))).isProbed, true);
      });
    }

    const REFUSED: Record<string, readonly [string | Buffer, string]> = {
      "UTF-16": [Buffer.from(`\ufeff${CLEAN}`, "utf16le"), "UTF-16"],
      "UTF-16 without a BOM": [Buffer.from(withUp(":"), "utf16le"), "NUL"],
      "Windows-1252": [Buffer.from(CLEAN, "latin1"), "Windows-1252"],
      "mixed line ends": [CLEAN.replace("holds() {", "$&\r"), "line 3"],
      "spaces for the tabs of <<-": [CLEAN.replaceAll("\t", "    "), "here-document"],
      "a space after a delimiter": [`${CLEAN}cat <<EOF\ntext\nEOF \n`, "here-document"],
      "an open quote": [withUp("echo 'text"), "sh:"],
    };
    for (const [kind, [content, cause]] of Object.entries(REFUSED)) {
      it(`is refused with the file and the cause with ${kind}`, async () => {
        saved(GREET, "greet.sh");
        naming("own.sh", cause)(await refusalFor(content));
      });
    }
  });

  describe("with a variable that a shell cannot hold", () => {
    for (const name of ["DB-PASSWORD", "db.password", "1ST", "", "A B", "A=B", "É", "A\n"]) {
      it(`is refused for the name ${JSON.stringify(name)}, without the value`, async () => {
        const variables = { [name]: pulumi.secret("hunter2") };
        const refusal = await refusalFor(withUp(":"), { variables });
        naming(JSON.stringify(name))(refusal);
        assert.doesNotMatch(refusal.message, /hunter2/);
      });
    }

    for (const value of ["hunter2\0", undefined, 1]) {
      it(`is refused for the value ${JSON.stringify(value)}, which the error leaves out`, async () => {
        const refusal = await refusalFor(withUp(":"), { variables: { KEY: value as string } });
        naming("KEY")(refusal);
        assert.doesNotMatch(refusal.message, /hunter2/);
      });
    }
  });

  describe("that prints a secret", () => {
    const failing = withUp('echo "$NAME: <$KEY>" >&2; echo "$NAME: <$KEY>"; false');
    const withKey = (key: string) => ({ variables: { NAME: "data", KEY: pulumi.secret(key) } });

    for (const key of [
      "hunter2",
      "a",
      "it's $& \\n (.*",
      "tab\there",
      "pässwört",
      "x".repeat(9000),
    ]) {
      it(`fails with the secret ${JSON.stringify(key.slice(0, 20))} masked in both streams`, async () => {
        const line = "data: <[secret]>\n";
        assert.deepEqual(await run(failing, withKey(key)), {
          status: 1,
          stdout: line,
          stderr: line,
        });
      });
    }

    it("masks each line of a secret, the password of a URL, and overlapping secrets", async () => {
      const secrets = { A: "one-1\ntwo-2\n", B: "db://me:hush@db", C: "abcde", D: "defgh" };
      const entries = Object.entries(secrets).map(([name, value]) => [name, pulumi.secret(value)]);
      const script = withUp("echo two-2 hush abcdefgh me >&2; false");
      const { stderr } = await run(script, { variables: Object.fromEntries(entries) });
      assert.equal(stderr, "[secret] [secret] [secret] me\n");
    });

    it("masks the messages of a success and of down, and keeps the result", async () => {
      const script = `${withUp('echo "$KEY" >&2; echo "$KEY"')}down() { echo "$KEY" >&2; false; }`;
      const { stdout, stderr } = await run(script, withKey("hunter2"));
      assert.deepEqual([unframed(stdout), stderr], ["hunter2", "[secret]\n"]);
      assert.equal((await run(script, withKey("hunter2"), "down")).stderr, "[secret]\n");
    });

    it("masks the trace of `set -x`", async () => {
      const { stdout, stderr } = await run(`set -x\n${failing}`, withKey("hunter2"));
      assert.match(stderr, /\+ echo.*\[secret\]/);
      assert.doesNotMatch(stdout + stderr, /hunter2/);
    });

    it("masks an unexpected line before that line is shortened", async () => {
      const { stderr } = await run(withUp('echo "$KEY"'), {
        ...withKey("k".repeat(99)),
        expected: "ok",
      });
      assert.match(stderr, /: \[secret\]\n$/);
    });

    for (const [end, expected] of [["false"], [":", "ok"]] as const) {
      it(`withholds a secretOutput after ${expected ? "an unexpected line" : "a failure"}, and masks its words`, async () => {
        const script = withUp(`echo token=0123456789abcdef; echo bad 0123456789abcdef >&2; ${end}`);
        const { status, stdout, stderr } = await run(script, { secretOutput: true, expected });
        assert.deepEqual([status, stdout], [1, ""]);
        assert.match(stderr, /^bad \[secret\]$/m);
        assert.doesNotMatch(stderr, /0123/);
      });
    }
  });
});
