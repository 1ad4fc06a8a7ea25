import assert from "node:assert/strict";
import {
  chmodSync,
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
import { copyVariables } from "../../../../components/compose/declare/copies/copyVariables.ts";
import { historyOf } from "../../../../components/compose/plan/history.ts";
import { surveyFiles } from "../../../../components/compose/review/survey.ts";
import { withVerbs } from "../../../../components/host/script/verbs.ts";
import { LOCAL_SHELL } from "../../../../components/internal/shell/hostShell.ts";
import { assignments, readScript } from "../../../../components/internal/shell/scriptText.ts";
import { writeFiles } from "../../../support/compose/projects.ts";
import { planOf } from "../../../support/compose/simulated.ts";
import { scratchFolder } from "../../../support/workshop.ts";
import { fakePrograms } from "../../fakes.ts";

const SCRIPT = withVerbs(
  readScript(new URL("../../../../components/compose/declare/copies/copies.sh", import.meta.url)),
);
type Files = Record<string, string>;

describe("copying a Compose project's files to a host (copies.sh)", function () {
  this.timeout(20_000);
  let home: string;
  let copies: string;
  let hostFolder: string | undefined;
  let hostData: string[];
  let USERS: string;
  let fakes: ReturnType<typeof fakePrograms>;

  beforeEach(() => {
    home = scratchFolder();
    copies = join(home, ".local/share/dockernet/compose/shop/files");
    hostFolder = undefined;
    hostData = [];
    USERS = "";
    fakes = fakePrograms();
    // Simulate a non-root user, for whom the script stores the copies in the home folder.
    fakes.program("id", "echo 1000");
    fakes.program("docker", "");
  });

  /** Each mount is `PATH:ro` or `PATH:rw`, and may end in `:SERVICE`. */
  function planWith(files: Files, mounts = ["data:ro", "app.conf:ro"]) {
    const folder = scratchFolder();
    for (const [path, text] of Object.entries(files)) {
      if (path.endsWith("/")) mkdirSync(join(folder, path), { recursive: true });
      else writeFiles(folder, { [path]: text });
      if (path.endsWith(".sh")) chmodSync(join(folder, path), 0o755);
      if (path.endsWith(".key")) chmodSync(join(folder, path), 0o600);
    }
    const all = mounts.map((mount) => {
      const [path = "", access, service = "web"] = mount.split(":");
      return { service, source: join(folder, path), target: `/${path}`, readOnly: access === "ro" };
    });
    const model = { name: "shop", services: { web: {}, proxy: {} } };
    const binds = new Map(
      Object.keys(model.services).map((name) => [
        name,
        all.filter(({ service }) => service === name),
      ]),
    );
    const project = {
      model,
      folder,
      isNamed: false,
      files: new Map(),
      binds,
      secrets: [],
      warnings: [],
    };
    const plan = planOf(project, { hostFolder, hostData });
    return { plan, site: plan.sites[0] ?? assert.fail() };
  }

  async function survey(...args: Parameters<typeof planWith>) {
    const context = { ...planWith(...args), history: historyOf([], []), facts: undefined };
    const environment = { HOME: home, PATH: fakes.PATH };
    return (await surveyFiles(context, { ...LOCAL_SHELL, environment })) ?? assert.fail();
  }

  const modeOf = (path: string) => statSync(join(copies, path)).mode & 0o777;

  function run(verb: string, ...args: Parameters<typeof planWith>) {
    const { plan, site } = planWith(...args);
    const contents = site.copies?.files.map(({ content }) => content.toString("base64")) ?? [];
    const variables = { ...copyVariables(plan, site.copies), USERS, CONTENTS: contents.join("\n") };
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
    assert.deepEqual(
      [modeOf("app.conf"), modeOf("data/bin/run.sh"), modeOf("..")],
      [0o644, 0o755, 0o700],
    );
  });

  it("fails the probe, and does not report the copies as lost, if cksum fails", () => {
    hostFolder = scratchFolder();
    succeeds("up", FILES);
    fakes.program("cksum", "exit 1");
    const { status, stderr } = run("holds", FILES);
    assert.deepEqual([status, stderr], [1, ""]);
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

  it("previews the files that an update writes and removes, and changes nothing", async () => {
    assert.deepEqual((await survey(FILES)).missing, [
      join(copies, "data"),
      join(copies, "app.conf"),
    ]);
    assert.deepEqual(readdirSync(home), []);
    succeeds("up", FILES);
    const { "data/db": _, ...rest } = FILES;
    const { write, remove, missing } = await survey({ ...rest, "app.conf": "two" });
    assert.deepEqual([write, remove, missing], [["app.conf"], ["data/db"], []]);
  });

  describe("with a writable mount", () => {
    const WRITABLE = ["data:rw"];
    const UPLOAD = { "data/ignored": "upload" };

    it("keeps a file that the next clone lacks, reports the file once, and deletes it only with :ro", async () => {
      succeeds("up", UPLOAD, WRITABLE);
      assert.deepEqual((await survey({}, WRITABLE)).retain, ["data/ignored"]);
      succeeds("update", {}, WRITABLE);
      assert.deepEqual([onHost(), (await survey({}, WRITABLE)).retain], [UPLOAD, []]);
      succeeds("update", {}, ["data:ro"]);
      assert.deepEqual(onHost(), {});
    });

    it("keeps the files after the writing service has left, and only a reader remains", () => {
      succeeds("up", UPLOAD, [...WRITABLE, "data:ro:proxy"]);
      succeeds("update", {}, ["data:ro:proxy"]);
      succeeds("down", {}, ["data:ro:proxy"]);
      assert.deepEqual(onHost(), UPLOAD);
    });

    it("keeps the copies of 1.1.0, whose mounts are not on record", () => {
      succeeds("up", UPLOAD, WRITABLE);
      rmSync(join(copies, "../mounts"));
      succeeds("update", {}, ["other:ro"]);
      assert.deepEqual(onHost(), UPLOAD);
    });

    it("creates empty folders, and keeps all files and empty folders on destroy", () => {
      const files = { ...UPLOAD, "data/thumbs/": "" };
      succeeds("up", files, WRITABLE);
      mkdirSync(join(copies, "data/pg_tblspc"));
      succeeds("down", files, WRITABLE);
      assert.deepEqual(readdirSync(join(copies, "data")), ["ignored", "pg_tblspc", "thumbs"]);
    });

    it("leaves nothing on destroy if the folder has stayed empty", () => {
      succeeds("up", {}, ["var/data:rw"]);
      succeeds("down", {}, ["var/data:rw"]);
      assert.deepEqual(readdirSync(join(home, ".local/share")), []);
    });

    it("lets a service of another user write, although the login cannot change owners", () => {
      USERS = "web - 33";
      succeeds("up", { ...UPLOAD, "app.conf": "one" }, [...WRITABLE, "app.conf:ro"]);
      assert.deepEqual(
        ["data", "data/ignored", "app.conf", ".."].map(modeOf),
        [0o777, 0o666, 0o644, 0o700],
      );
    });
  });

  describe("with a hostFolder", () => {
    const THEIRS = { "app.conf": "one", "data/db": "rows" };
    const MOUNTS = ["app.conf:ro", "data:rw"];
    beforeEach(() => {
      hostFolder = join(home, "srv/my shop");
      copies = hostFolder;
      writeFiles(copies, THEIRS);
    });

    it("refuses to overwrite a file of the host, and leaves the file alone once it is hostData", async () => {
      const trial = { ...THEIRS, "data/db": "trial" };
      assert.deepEqual((await survey(trial, MOUNTS)).conflict, ["data/db"]);
      assert.equal(run("up", trial, MOUNTS).status, 1);
      hostData = ["data"];
      succeeds("up", trial, MOUNTS);
      assert.deepEqual(onHost(), THEIRS);
    });

    it("updates a read-only file that was there with the same content, but never deletes the file", () => {
      chmodSync(join(copies, "app.conf"), 0o640);
      succeeds("up", THEIRS, MOUNTS);
      const changed = { ...THEIRS, "app.conf": "two" };
      succeeds("update", changed, MOUNTS);
      succeeds("down", changed, MOUNTS);
      assert.deepEqual([onHost(), modeOf("app.conf")], [changed, 0o640]);
    });

    it("refuses to update a writable file that was there before, even if the file is unchanged", () => {
      succeeds("up", THEIRS, MOUNTS);
      assert.equal(run("update", { ...THEIRS, "data/db": "trial" }, MOUNTS).status, 1);
      assert.deepEqual(onHost(), THEIRS);
    });

    it("keeps a private file from other users, and removes only its own files and folders", () => {
      mkdirSync(join(copies, "empty"));
      const files = { "tls/site.key": "key", "tls/site.pem": "certificate" };
      succeeds("up", files, ["tls:ro", "empty:ro"]);
      assert.deepEqual(Object.keys(files).map(modeOf), [0o600, 0o644]);
      succeeds("down", files, ["tls:ro", "empty:ro"]);
      assert.deepEqual(readdirSync(copies), ["app.conf", "data", "empty"]);
    });

    it("refuses to create a folder for another user if the login is not root", () => {
      USERS = "web - 33";
      assert.equal(run("up", {}, ["uploads:rw"]).status, 1);
      assert.ok(!existsSync(join(copies, "uploads")));
    });
  });
});
