import assert from "node:assert/strict";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { delimiter, join, relative } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import {
  build,
  builtBinaryPath,
  GO_PROGRAMS,
  type GoProgram,
  goProgramNamed,
} from "../../../toolchain/offline/build.ts";
import { SetupError } from "../../../toolchain/step.ts";
import { naming } from "../../support/assertions.ts";
import { scratchFolder } from "../../support/workshop.ts";

/** A fake `go` command that logs its calls, and "builds" by copying main.go to the output path. */
const GO = `#!/bin/sh
echo "$*" >>"$GO_JOURNAL"
case $1 in
version) echo "go version go$GO_VERSION linux/amd64" ;;
env) if [ "$2" = GOFLAGS ]; then echo -v; else echo private.example; fi ;;
build)
  echo "$PWD $CGO_ENABLED $GONOSUMDB $GOFLAGS" >>"$GO_JOURNAL"
  grep -q package main.go || { seq 1 30 >&2; echo "main.go:1:1: expected 'package'" >&2; exit 1; }
  while [ "$1" != -o ]; do shift; done
  cat main.go >"$2" ;;
esac
`;

describe("a Go program that is built from source", () => {
  const { PATH } = process.env;
  let scratch: string;
  let program: GoProgram;

  beforeEach(() => {
    scratch = scratchFolder();
    const folder = join(scratch, "module");
    for (const each of [folder, join(scratch, "bin")]) mkdirSync(each);
    writeFileSync(join(scratch, "bin", "go"), GO);
    chmodSync(join(scratch, "bin", "go"), 0o755);
    writeFileSync(join(folder, "go.mod"), "module example\n\ngo 1.25.1\n");
    writeFileSync(join(folder, "main.go"), "package main");
    program = {
      name: "example",
      folder: relative(PROJECT, folder),
      package: ".",
      binary: "tool",
      ldflags: "-X a=b",
    };
    process.env.PATH = [join(scratch, "bin"), PATH].join(delimiter);
    process.env.DOCKERNET_CACHE = join(scratch, "cache");
    process.env.GO_JOURNAL = join(scratch, "journal");
    process.env.GO_VERSION = "1.25.1";
  });

  afterEach(() => {
    for (const name of ["DOCKERNET_CACHE", "GO_JOURNAL", "GO_VERSION"]) delete process.env[name];
    process.env.PATH = PATH;
  });

  const builds = () =>
    existsSync(join(scratch, "journal"))
      ? readFileSync(join(scratch, "journal"), "utf8")
          .split("\n")
          .filter((line) => line.startsWith("build "))
      : [];
  const change = (file: string, text: string) =>
    writeFileSync(join(PROJECT, program.folder, file), text);
  const refusal =
    (...named: string[]) =>
    (error: Error) =>
      error instanceof SetupError && naming(...named)(error);

  it("is compiled once, in its module folder, without cgo, keeping the user's GOFLAGS", async () => {
    assert.equal(builtBinaryPath(program), undefined);
    const lines: string[] = [];
    const path = await build(program, { log: (line) => lines.push(line) });
    assert.equal(readFileSync(path, "utf8"), "package main");
    assert.match(path, /\/cache\/toolchain\/example-[0-9a-f]{12}\/tool$/);
    assert.deepEqual(
      lines.map((line) => line.replace(/\d+ s/, "N s")),
      ["building tool from source", "built tool in N s"],
    );
    assert.equal(builds().length, 1);
    assert.match(builds()[0] ?? "", /^build -ldflags -s -w -X a=b -o \S+ \.$/);
    const journal = readFileSync(join(scratch, "journal"), "utf8");
    const environment =
      "0 private.example,github.com/kreuzwerker -v -mod=readonly -buildvcs=false -trimpath";
    assert.ok(journal.includes(`${join(PROJECT, program.folder)} ${environment} `), journal);

    // With an empty PATH, any further call of `go` would fail.
    process.env.PATH = "";
    assert.equal(await build(program), path);
    assert.equal(builtBinaryPath(program), path);
  });

  it("is rebuilt if sources, go.sum or flags change, but not for docs or tests", async () => {
    const first = await build(program);
    change("README.md", "of no matter");
    change("main_test.go", "package main");
    assert.equal(await build(program), first);
    change("main.go", "package main // changed");
    const second = await build(program);
    change("go.sum", "sum");
    const third = await build(program);
    const fourth = await build({ ...program, ldflags: "-X a=c" });
    assert.equal(new Set([first, second, third, fourth]).size, 4);
    assert.equal(readFileSync(first, "utf8"), "package main");
  });

  it("leaves a single cache entry if three builds run at the same time", async () => {
    const paths = await Promise.all([build(program), build(program), build(program)]);
    assert.equal(new Set(paths).size, 1);
    assert.deepEqual(readdirSync(join(scratch, "cache", "toolchain")).length, 1);
  });

  it("fails with a SetupError that names the required Go if Go is missing or too old", async () => {
    process.env.GO_VERSION = "1.25";
    await assert.rejects(build(program), refusal("tool", "Go 1.25.1", " 1.25"));
    process.env.GO_VERSION = "";
    await assert.rejects(build(program), refusal("Go 1.25.1", "go version go linux/amd64"));
    process.env.PATH = "";
    await assert.rejects(build(program), refusal("missing: Go", "1.25.1"));
  });

  it("shows the last 20 lines of a failed compilation, and leaves nothing behind", async () => {
    change("main.go", "nonsense");
    const last = Array.from({ length: 19 }, (_, index) => index + 12).join("\n");
    await assert.rejects(
      build(program),
      refusal(`tool:\n${last}\nmain.go:1:1: expected 'package'`),
    );
    assert.deepEqual(readdirSync(join(scratch, "cache", "toolchain")), []);
  });

  it("is listed in GO_PROGRAMS, with a go.sum and no replace outside its folder", () => {
    for (const name of [
      "cli",
      "command",
      "docker",
      "language-nodejs",
      "language-python",
      "linearizable",
      "python-sdk",
    ])
      assert.ok(GO_PROGRAMS.includes(goProgramNamed(name)));
    for (const each of GO_PROGRAMS) {
      const module = readFileSync(join(PROJECT, each.folder, "go.mod"), "utf8");
      assert.ok(existsSync(join(PROJECT, each.folder, "go.sum")));
      assert.doesNotMatch(module, /=> (\/|\.\.)/, `${each.name} depends on a place on one machine`);
    }
    assert.throws(() => goProgramNamed("compiler"), /unknown Go program compiler/);
  });
});
