import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../fakes.ts";

/** Runs code after a script, in a scratch folder with fake programs. */
function host(file: string, programs: Readonly<Record<string, string>>) {
  const { folder, program, sh } = fakePrograms();
  for (const [name, text] of Object.entries({ docker: "exit 1", systemctl: ":", ...programs }))
    program(name, text);
  const script = readScript(new URL(`../../../../components/${file}`, import.meta.url));
  return {
    path: (name: string) => join(folder, name),
    run: (code: string) => sh(`set -eu\ncd ${folder}\n${script}\n${code}`),
  };
}

describe("a failed query in the scripts of a cluster store and its networks", () => {
  const ENGINE = "overlay/engine/engine.sh";

  it("leaves daemon.json unchanged if its settings cannot be read", () => {
    const { path, run } = host("overlay/engine/restart.sh", { tr: "exit 1" });
    writeFileSync(path("daemon.json"), '{"data-root":"/data"}');
    run("CONFIG=$PWD/daemon.json; enable_live_restore");
    assert.equal(readFileSync(path("daemon.json"), "utf8"), '{"data-root":"/data"}');
  });

  it("restores the previous drop-in even if the journal cannot be read", () => {
    const { path, run } = host(ENGINE, { journalctl: "exit 1" });
    writeFileSync(path("previous"), "old");
    const places = "DROP_IN=$PWD/drop-in PREVIOUS_DROP_IN=$PWD/previous";
    const { status } = run(`${places}; restart_engine() { :; }; roll_back_drop_in`);
    assert.deepEqual([status, readFileSync(path("drop-in"), "utf8")], [1, "old"]);
  });

  it("fails down if the owner mark cannot be read", () => {
    const { path, run } = host(ENGINE, { id: "echo 0", sed: "exit 1" });
    writeFileSync(path("drop-in"), "# Owner: a/b\n");
    const { status } = run("OWNER=a/b DROP_IN=$PWD/drop-in STATE=$PWD/state; down");
    assert.deepEqual([status, existsSync(path("drop-in"))], [1, true]);
  });

  it("keeps docker_gwbridge if the list of older networks cannot be read", () => {
    const docker = 'case "$*" in *inspect*) echo a1 0 ;; *) : >removed ;; esac';
    const programs = { docker, cat: "exit 1", grep: "exit 2" };
    const { path, run } = host("overlay/engine/gwbridge.sh", programs);
    writeFileSync(path("networks"), "a1\n");
    const { status } = run("STATE=$PWD LEFTOVER_GWBRIDGE=$PWD/leftover; remove_gwbridge");
    assert.deepEqual([status, existsSync(path("removed"))], [1, false]);
  });

  it("creates no network if the host's MTU cannot be read", () => {
    const docker = "case $1 in info) echo 10.0.0.11 ;; *) : >created ;; esac";
    const { path, run } = host("overlay/network/named.sh", { docker, ip: "exit 1" });
    const { status } = run("NAME=demo LABELS=a=b; create_overlay_network");
    assert.deepEqual([status, existsSync(path("created"))], [1, false]);
  });
});
