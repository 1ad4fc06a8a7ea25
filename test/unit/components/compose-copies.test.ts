import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { join, relative } from "node:path";
import { assignments, readScript, withVerbs } from "../../../components/host-script/scriptText.ts";
import { writeFiles } from "../../support/compose/projects.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { fakePrograms } from "../fakes.ts";

const SCRIPT = withVerbs(
  readScript(new URL("../../../components/compose/copies.sh", import.meta.url)),
);
type Files = Record<string, string>;

describe("copying a Compose project's files to a host (copies.sh)", function () {
  this.timeout(20_000);
  let home: string;
  let copies: string;
  let fakes: ReturnType<typeof fakePrograms>;

  beforeEach(() => {
    home = scratchFolder();
    copies = join(home, ".local/share/dockernet/compose/shop/files");
    fakes = fakePrograms();
    // Simulate a non-root user, for whom the script stores the copies in the home folder.
    fakes.program("id", "echo 1000");
    fakes.program("docker", "");
  });

  function run(verb: string, files: Files, mounts = ["data", "app.conf"]) {
    const entries = Object.entries(files);
    const line = ([path, text]: [string, string]) =>
      `${createHash("sha256").update(text).digest("hex")} ${path.endsWith(".sh") ? 755 : 644} ${path}`;
    const variables = {
      PROJECT: "shop",
      MOUNTS: mounts.join("\n"),
      FILES: entries.map(line).join("\n"),
      CONTENTS: entries.map(([, text]) => Buffer.from(text).toString("base64")).join("\n"),
    };
    return fakes.sh(`${assignments(variables)}\n${SCRIPT}`, { verb, env: { HOME: home } });
  }

  /** Runs the script, asserts that it succeeds, and returns the printed id of the copies. */
  function succeeds(...args: Parameters<typeof run>): string | undefined {
    const { status, stdout, stderr } = run(...args);
    assert.equal(status, 0, stderr);
    return /^(\w+) \//m.exec(stdout)?.[1];
  }

  function onHost(): Files {
    const files = readdirSync(copies, { recursive: true, withFileTypes: true }).filter((entry) =>
      entry.isFile(),
    );
    const paths = files.map(({ parentPath, name }) => join(parentPath, name));
    return Object.fromEntries(
      paths.map((path) => [relative(copies, path), readFileSync(path, "utf8")]),
    );
  }

  const FILES = {
    "app.conf": "one",
    "data/db": "seed",
    "data/it's $HOME *\\n": "odd",
    "data/empty": "",
    "data/bin/run.sh": "#!",
  };

  it("copies each file's content and execute bit into a folder that only the user can enter", () => {
    succeeds("up", FILES);
    assert.deepEqual(onHost(), FILES);
    const modeOf = (path: string) => statSync(join(copies, path)).mode & 0o777;
    assert.deepEqual(
      [modeOf("app.conf"), modeOf("data/bin/run.sh"), modeOf("..")],
      [0o644, 0o755, 0o700],
    );
  });

  it("applies local changes and deletions on update, and keeps the same id", () => {
    const id = succeeds("up", FILES);
    assert.equal(succeeds("update", { "app.conf": "two" }), id);
    assert.deepEqual(onHost(), { "app.conf": "two" });
  });

  it("removes all files and folders on destroy if nothing was changed on the host", () => {
    succeeds("up", FILES);
    succeeds("down", FILES);
    assert.deepEqual(readdirSync(join(home, ".local/share")), []);
  });

  it("accepts an empty mounted folder, and does not report the folder as lost", () => {
    succeeds("up", {});
    assert.doesNotMatch(run("holds", {}).stderr, /lost/);
  });

  it("keeps files that were changed or added on the host, across update, destroy and up", () => {
    const data = { "data/db": "rows", "data/new": "upload" };
    succeeds("up", FILES);
    writeFiles(copies, data);
    succeeds("update", { ...FILES, "app.conf": "two" });
    succeeds("update", { "app.conf": "two" });
    succeeds("update", FILES);
    assert.deepEqual(onHost(), { ...FILES, ...data });
    succeeds("down", FILES);
    assert.deepEqual(onHost(), data);
    succeeds("up", FILES);
    assert.deepEqual(onHost(), { ...FILES, ...data });
  });

  it("does not restore a file that was deleted on the host", () => {
    succeeds("up", FILES);
    rmSync(join(copies, "data/db"));
    succeeds("update", { ...FILES, "app.conf": "two" });
    assert.ok(!existsSync(join(copies, "data/db")));
  });

  it("refuses the whole update if a file changed on both sides, until the host's copy is moved away", () => {
    const changed = { ...FILES, "app.conf": "two", "data/db": "other seed" };
    succeeds("up", FILES);
    writeFiles(copies, { "data/db": "rows" });
    const { status, stderr } = run("update", changed);
    assert.deepEqual([status, stderr.includes(join(copies, "data/db"))], [1, true]);
    assert.deepEqual(onHost(), { ...FILES, "data/db": "rows" });
    renameSync(join(copies, "data/db"), join(home, "saved"));
    succeeds("update", changed);
    assert.deepEqual(onHost(), changed);
  });

  it("refuses a new local file if a file already exists at that path on the host", () => {
    succeeds("up", FILES);
    writeFiles(copies, { "data/new": "upload" });
    assert.equal(run("update", { ...FILES, "data/new": "local" }).status, 1);
    assert.equal(onHost()["data/new"], "upload");
  });

  it("neither overwrites nor deletes a SQLite database that has changes in its -wal file", () => {
    succeeds("up", FILES);
    writeFiles(copies, { "data/db-wal": "rows" });
    assert.equal(run("update", { ...FILES, "data/db": "other seed" }).status, 1);
    succeeds("down", FILES);
    assert.deepEqual(onHost(), { "data/db": "seed", "data/db-wal": "rows" });
  });

  it("neither writes nor deletes through a symlink that a container created", () => {
    succeeds("up", FILES);
    const elsewhere = join(home, "elsewhere");
    renameSync(join(copies, "data/bin"), elsewhere);
    symlinkSync(elsewhere, join(copies, "data/bin"));
    assert.equal(run("update", { ...FILES, "data/bin/run.sh": "changed" }).status, 1);
    succeeds("down", FILES);
    assert.equal(readFileSync(join(elsewhere, "run.sh"), "utf8"), "#!");
  });

  it("reports drift if a mounted file is lost, and restores the file under a new id", () => {
    const id = succeeds("up", FILES);
    assert.doesNotMatch(run("holds", FILES).stderr, /lost/);
    rmSync(join(copies, "app.conf"));
    // Docker creates a folder in place of a missing bind source when it starts the container.
    mkdirSync(join(copies, "app.conf"));
    assert.match(run("holds", FILES).stderr, /> lost .*app\.conf/);
    assert.notEqual(succeeds("update", FILES), id);
    assert.deepEqual(onHost(), FILES);
  });

  it("refuses to update if the containers mount the copies from another user's folder", () => {
    fakes.program(
      "docker",
      "case $1 in ps) echo abc ;; *) echo /var/lib/dockernet/compose/shop/files/data ;; esac",
    );
    const { status, stderr } = run("update", FILES);
    assert.deepEqual(
      [status, stderr.includes("/var/lib/dockernet/compose/shop/files/data"), existsSync(copies)],
      [1, true, false],
    );
  });
});
