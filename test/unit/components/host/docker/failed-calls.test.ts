import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../../fakes.ts";

const ENGINE = readScript(
  new URL("../../../../../components/host/docker/engine.sh", import.meta.url),
);

/** Creates a fake host whose state, ledger and /var/lib/docker are in a scratch folder. */
function host(programs: Readonly<Record<string, string>>) {
  const { folder, program, sh } = fakePrograms();
  for (const [name, text] of Object.entries({ "apt-get": "", ...programs })) program(name, text);
  const script = ENGINE.replaceAll("/var/lib/docker/", `${folder}/docker/`);
  const variables = `STATE=${folder} LEDGER=${folder} OLDEST=25 NEWEST=999 SHA256_AMD64=0 SHA256_ARM64=0`;
  return {
    path: (name: string) => join(folder, name),
    run: (call: string) => sh(`set -eu\n${script}\n${variables}\n${call}`),
  };
}

describe("a failed call during the installation of a Docker engine", () => {
  it("is an error, and no reason to use the archive, if apt-cache fails", () => {
    const { status, stdout } = host({ "apt-cache": "exit 100" }).run("choose_source");
    assert.deepEqual([status, stdout], [100, ""]);
  });

  it("does not record the group docker as new if getent fails", () => {
    const { run, path } = host({ getent: "exit 1", "apt-cache": "", find: "" });
    const { status } = run("record_new_installation");
    assert.deepEqual(
      [status, existsSync(path("source")), existsSync(path("group"))],
      [1, true, false],
    );
  });

  it("does not record the user as a new member of the group docker if id fails", () => {
    const { run, path } = host({ getent: "", id: "exit 1", usermod: "" });
    const { status } = run("SUDO_USER=ann; set_up_docker_group");
    assert.deepEqual([status, existsSync(path("member"))], [1, false]);
  });

  it("is no error if id fails only because one of the user's groups has no name", () => {
    const { run, path } = host({ getent: "", id: "echo 5000 docker; exit 1", usermod: "" });
    const { status } = run("SUDO_USER=ann; set_up_docker_group");
    assert.deepEqual([status, existsSync(path("member"))], [0, false]);
  });
});

describe("a failed call during the removal of a Docker engine", () => {
  it("does not make an incomplete engine with volumes look unused if find fails", () => {
    const { run, path } = host({ find: "exit 1" });
    mkdirSync(path("docker/volumes/data"), { recursive: true });
    const { status, stdout } = run("remove_engine() { echo changed; }; remove_engine_unless_used");
    assert.deepEqual([status, stdout], [1, ""]);
  });

  it("removes no path if the list of pre-existing paths cannot be read", () => {
    const { run, path } = host({});
    mkdirSync(path("data"));
    mkdirSync(path("before"));
    const { status } = run(`remove_new_paths ${path("data")}`);
    assert.deepEqual([status, existsSync(path("data"))], [1, true]);
  });

  it("purges no package if the list of shared packages cannot be read", () => {
    const { run, path } = host({ "dpkg-query": "echo installed" });
    writeFileSync(path("installed"), "docker.io\n");
    mkdirSync(path("shared"));
    const { status, stdout } = run('apt_get() { echo "$*"; }; release_packages engine');
    assert.deepEqual([status, stdout], [1, ""]);
    assert.equal(readFileSync(path("installed"), "utf8"), "docker.io\n");
  });
});
