import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { unframed, unframedBytes } from "../../../../../components/internal/shell/frame.ts";
import { quote } from "../../../../../components/internal/util/quote.ts";

/** Runs a verb the way HostScript does, on a script whose `up` function has the body `up`. */
function runVerb(
  up: string,
  { verb = "up", before = "", after = "", expected = "", previous = "" } = {},
) {
  const script = [
    `STEP=frame-test EXPECTED=${quote(expected)}`,
    "check() { :; }",
    `up() { ${up}\n}`,
    "down() { echo down; }",
  ].join("\n");
  const command = `${before}sh -s -- ${verb}${after}`;
  const { stdout, stderr, status } = spawnSync("sh", ["-c", command], {
    input: withVerbs(script),
    encoding: "utf8",
    env: { ...process.env, PULUMI_COMMAND_STDOUT: previous },
  });
  return { stdout, stderr, status, text: unframed(stdout) };
}

describe("the output of a host script, framed by markers", () => {
  it("excludes anything that the login shell prints before or after the script", () => {
    for (const before of [
      "",
      "echo Welcome to the host; ",
      "printf Welcome; ",
      "echo hi >&2; echo; ",
    ])
      for (const after of ["", "; echo bye", "; printf bye"])
        assert.equal(
          runVerb("echo one; echo; printf two", { before, after }).text,
          "one\n\ntwo",
          before + after,
        );
  });
  it("is passed to the next run with folded lines rejoined, or unchanged if it has no markers", () => {
    const tell = 'printf "%s\\n" "$PULUMI_COMMAND_STDOUT"';
    const long = 'awk \'BEGIN { while (i++ < 20000) printf "x"; print "\\nend" }\'';
    for (const before of ["", "echo Welcome; "]) {
      const previous = runVerb(long, { before }).stdout;
      assert.equal(
        runVerb(tell, { previous, verb: "update" }).text,
        `${"x".repeat(20_000)}\nend`,
        before,
      );
    }
    assert.equal(runVerb(tell, { previous: "one two" }).text, "one two");
    assert.equal(runVerb(tell).text, "");
  });
  it("is undefined if the markers are missing or incomplete", () => {
    for (const printed of [
      undefined,
      "",
      "Please log in as the user debian",
      "<dockernet:1>\nhalf of it",
    ])
      assert.equal(unframed(printed), undefined);
  });
  it("is folded into lines under 64 KiB on stdout and stderr, without losing a character", () => {
    const { stdout, stderr, text } = runVerb(
      `awk 'BEGIN { while (i++ < 40000) printf "aé"; print ""; print "end" }' | tee /dev/fd/2`,
    );
    assert.equal(text, `${"aé".repeat(40_000)}\nend`);
    for (const line of `${stdout}\n${stderr}`.split("\n"))
      assert.ok(Buffer.byteLength(line) < 65_536, String(line.length));
    assert.equal(stderr.replaceAll("\n", ""), `${"aé".repeat(40_000)}end`);
    assert.ok(!`${stdout}${stderr}`.includes("\ufffd"));
  });
  it("fails the script if it does not match the expected pattern, and only `up` is rolled back", () => {
    const wrong = runVerb("echo WARNING: no such thing; echo abc", { expected: "[a-c]+" });
    assert.deepEqual([wrong.status, wrong.text], [1, undefined]);
    assert.match(wrong.stderr, /^.+: WARNING: no such thing\ndown\n$/);
    assert.match(runVerb(":", { expected: "[a-c]+" }).stderr, /not expected: nothing/);
    assert.equal(runVerb("echo abc", { expected: "[a-c]+" }).text, "abc");
    assert.doesNotMatch(runVerb("echo x", { expected: "[a-c]+", verb: "update" }).stderr, /down/);
  });
  it("is printed without markers if the script fails, and no temporary file remains", () => {
    const { stdout, stderr, status } = runVerb("echo half; echo why >&2; return 3");
    assert.deepEqual([stdout, stderr, status], ["half\n", "why\ndown\n", 3]);
    for (const folder of ["/run", "/run/lock", tmpdir()])
      assert.deepEqual(
        readdirSync(folder).filter((name) => name.startsWith("dockernet-frame-test")),
        [],
        folder,
      );
  });
  it("reports umask 0022 even if the login shell has umask 077", () => {
    assert.equal(runVerb("umask", { before: "umask 077; " }).text, "0022");
  });
});

describe("binary data in a frame", () => {
  it("arrives unchanged, even if it contains text that looks like the frame's markers", () => {
    const frame = "noise\n<dockernet:1>\nsize é\n</dockernet:1>\n";
    const bytes = Buffer.concat([
      Buffer.from([0, 255, 128]),
      Buffer.from(`${frame}<dockernet:fold>\n`),
    ]);
    const printed = spawnSync(
      "sh",
      [
        "-c",
        `echo noise; . components/internal/shell/frame.sh; (dockernet_run_framed cat); echo bye`,
      ],
      { input: bytes },
    ).stdout;
    assert.deepEqual(unframedBytes(printed), bytes);
    assert.equal(unframedBytes(Buffer.from(frame.slice(0, -3))), undefined);
  });
});
