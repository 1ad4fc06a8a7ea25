import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { copyFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { sshOptions } from "../../../components/internal/shell/sshOptions.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("a user's checkout", () => {
  const work = scratchFolder();

  it("has Dockerfiles that set the mode of each copied file, so umask does not matter", () => {
    const files = globSync("{images,test/support/images}/*/Dockerfile", { cwd: PROJECT });
    const copied = files.flatMap((file) => {
      const text = readFileSync(join(PROJECT, file), "utf8");
      const given = [
        ...text.matchAll(/(?:RUN|&&) (?:chmod|install -m) 0\d{3} (.+?)(?: \\)?$/gm),
      ].flatMap(([, paths = ""]) => paths.split(" "));
      return [...text.matchAll(/^COPY (?!--from)(.+) (\S+)$/gm)].map(
        ([line, names = "", to = ""]) => {
          for (const from of names.split(" ")) {
            assert.ok(
              given.includes(to.endsWith("/") ? to + from : to),
              `${file}: after ${line} no mode is given`,
            );
          }
          return file;
        },
      );
    });
    assert.ok(new Set(copied).size >= 3, copied.join());
  });

  it("has LF line endings even if git runs with core.autocrlf=true", () => {
    const origin = join(work, "origin");
    const clone = join(work, "clone");
    const git = (...args: string[]) =>
      execFileSync("git", [
        "-c",
        "user.name=a",
        "-c",
        "user.email=a@b",
        "-c",
        "core.autocrlf=true",
        ...args,
      ]);
    git("init", "--quiet", origin);
    copyFileSync(join(PROJECT, ".gitattributes"), join(origin, ".gitattributes"));
    const names = [
      "run.sh",
      "Dockerfile",
      "app.py",
      "sshd.conf",
      "index.ts",
      "go.sum",
      "Pulumi.mine.yaml",
    ];
    for (const name of names) writeFileSync(join(origin, name), "one\ntwo\n");
    git("-C", origin, "add", ".");
    git("-C", origin, "commit", "--quiet", "--message", "all");
    git("clone", "--quiet", origin, clone);
    for (const name of names)
      assert.equal(readFileSync(join(clone, name), "utf8"), "one\ntwo\n", name);
  });

  it("can hold an SSH key at a path with a space, a percent sign and a quote", () => {
    const file = join(work, 'a b%20c"d', "key");
    const target = { address: "10.0.0.9", hostKey: "ssh-ed25519 AAAA", keyFile: file };
    const given = execFileSync("ssh", ["-G", ...sshOptions(target), "10.0.0.9"]);
    assert.match(String(given), /^identityfile .*a b%%20c"d\/key$/m);
  });

  it("is refused by bootstrap.sh if its path has a colon, a newline or a $ expansion", () => {
    for (const name of ["a:b", "c\nd", "e$" + "{f}"]) {
      const script = join(work, name, "toolchain", "bootstrap.sh");
      mkdirSync(dirname(script), { recursive: true });
      copyFileSync(join(PROJECT, "toolchain", "bootstrap.sh"), script);
      const { status, stdout, stderr } = spawnSync("sh", [script, "x"], { encoding: "utf8" });
      assert.deepEqual([status, stdout], [1, ""]);
      assert.match(stderr, /^error: .* colon\b[\s\S]* move .*\n$/);
    }
  });
});
