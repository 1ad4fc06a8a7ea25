import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shellScript } from "../../../../../components/internal/shell/facts.ts";
import {
  LOCAL_SHELL,
  runScript,
  ScriptError,
} from "../../../../../components/internal/shell/hostShell.ts";
import { fakePrograms } from "../../../fakes.ts";

/** Calls a function of a script as `recover` does, with fake programs in a scratch folder. */
function host(programs: Readonly<Record<string, string>>) {
  const { folder, PATH, program } = fakePrograms();
  for (const [name, text] of Object.entries({ docker: "exit 1", systemctl: ":", ...programs }))
    program(name, text);
  const shell = { ...LOCAL_SHELL, environment: { PATH } };
  function call(path: string, code: string, variables: Record<string, string> = {}) {
    const script = new URL(`../../../../../${path}`, import.meta.url);
    return runScript(shell, shellScript([{ script, variables, call: `cd ${folder}\n${code}` }]));
  }
  return { folder, call, read: (file: string) => readFileSync(join(folder, file), "utf8") };
}

describe("a script that runScript runs", () => {
  for (const script of [
    "set -e; (exit 7); echo reached",
    "(set -e; change() { (exit 7); echo reached; }; change)",
    "exit 7",
  ]) {
    it(`fails with its own exit code: ${script}`, () =>
      assert.rejects(runScript(LOCAL_SHELL, script), (error) => {
        assert.ok(error instanceof ScriptError);
        assert.deepEqual({ ...error }, { code: 7, stdout: "", stderr: "" });
        return true;
      }));
  }

  it("goes on after a failure without set -e", async () =>
    assert.equal(String((await runScript(LOCAL_SHELL, "false; printf on")).bytes), "on"));
});

describe("the recovery of a swarm", () => {
  const ALONE = "components/swarm/cluster/alone.sh";
  const COPIED = `set -e; back_up_without_quorum() { backup_folder=/the-copy; }; force_new_cluster() { :; }; leave_swarm() { :; }`;
  const engine = (cases = "") => ({
    docker: `case "$*" in ${cases}
      "network ls"*) echo front back ;;
      ps*) printf 'db\\nweb\\n' ;;
      "container inspect"*) echo exists ;;
      restart*) echo "$2" >>restarted ;;
      esac`,
  });

  it("restarts each attached container once", async () => {
    const { call, read } = host(engine());
    await call(ALONE, `${COPIED}; become_only_manager`);
    assert.equal(read("restarted"), "db\nweb\n");
  });

  it("retries a restart that fails to attach", async () => {
    const failsOnce = `"restart db") [ -e failed ] || { : >failed; echo attaching to network failed; exit 1; } ;;`;
    await host(engine(failsOnce)).call(ALONE, `${COPIED}; become_only_manager`);
  });

  it("names the copy and a container that does not restart, and restarts the others", async () => {
    const { call, read } = host(engine('"restart db") exit 1 ;;'));
    await assert.rejects(call(ALONE, `${COPIED}; become_only_manager`), {
      stderr: /\/the-copy.*docker restart db$/m,
    });
    assert.equal(read("restarted"), "web\n");
  });

  for (const listing of ["network ls", "ps"]) {
    it(`fails if docker ${listing} fails`, () =>
      assert.rejects(
        host(engine(`"${listing}"*) exit 1 ;;`)).call(ALONE, `${COPIED}; become_only_manager`),
        {
          stderr: /\/the-copy/,
        },
      ));
  }

  it("fails if the engine of a manager that steps aside does not restart", () =>
    assert.rejects(
      host({ systemctl: 'echo active; [ "$1" != restart ]' }).call(
        ALONE,
        `${COPIED}; leave_with_backup`,
      ),
      {
        stderr: /\/the-copy/,
      },
    ));

  it("does not take a failed list of nodes for a removed node", () =>
    assert.rejects(
      host({}).call("lab/recovery/deadNode.sh", "set -e; remove_node", { NODE: "n" }),
      {
        code: 1,
      },
    ));
});

describe("a change that runs without set -e", () => {
  const RESTART = "components/overlay/engine/restart.sh";
  const restart = "set -e; CONFIG=$PWD/daemon.json; unused=yes; restart_engine || exit 9";

  it("fails if systemd does not read the engine's new unit", () =>
    assert.rejects(host({ systemctl: '[ "$1" != daemon-reload ]' }).call(RESTART, restart), {
      code: 9,
    }));

  it("fails if daemon.json keeps live-restore, but starts the containers again", async () => {
    const { call, read } = host({
      docker: 'case $1 in ps) echo db ;; *) echo "$*" >asked ;; esac',
    });
    const stubs = "enable_live_restore() { :; }; revert_live_restore() { false; }";
    await assert.rejects(call(RESTART, `${stubs}; ${restart}`), { code: 9 });
    assert.equal(read("asked"), "start db\n");
  });

  const RELEASE = "lab/operate/repair/endpoints.sh";

  it("fails if the engine does not restart after the release of endpoints", () =>
    assert.rejects(
      host({ systemctl: '[ "$1" != restart ]' }).call(
        RELEASE,
        "mark_if_unrestored() { :; }; release",
      ),
      ScriptError,
    ));

  it("fails if a container does not get its name back after the release of its endpoint", () => {
    const docker = `case "$*" in "container inspect"*" db") echo /db false ;; "rename db.released"*) exit 1 ;; esac`;
    const stubs = `list_stale_endpoints() { printf 'n db\\nn web\\n'; }; mark_if_unrestored() { false; }`;
    return assert.rejects(host({ docker }).call(RELEASE, `${stubs}; release`), ScriptError);
  });

  it("writes no rules of the port guard if a claim cannot be read", async () => {
    const { folder, call } = host({});
    mkdirSync(join(folder, "a.claim"));
    writeFileSync(join(folder, "b.claim"), "port tcp 2377\n");
    const code = "STATE=$PWD; write_chain() { :; }; print_chain() { :; }; apply_claims || exit 9";
    await assert.rejects(call("components/host/guard/rules.sh", code), { code: 9 });
  });
});

describe("the base disk of virtual machines", () => {
  const exporting = (code: number) => ({
    docker: `[ "$1" = export ] || exit 0
      mkdir boot; touch boot/vmlinuz boot/initrd; tar -c boot; exit ${code}`,
    mke2fs: ":",
  });
  const make = ({ call }: ReturnType<typeof host>) =>
    call("components/practice/vm/disk.sh", "set -e; make cache/disk", { IMAGE: "node" });

  it("is cached only if the export has succeeded", async () => {
    const [working, failing] = [host(exporting(0)), host(exporting(1))];
    await make(working);
    await assert.rejects(make(failing), ScriptError);
    assert.deepEqual(readdirSync(join(working.folder, "cache")), ["disk"]);
    assert.deepEqual(readdirSync(join(failing.folder, "cache")), []);
  });

  it("is an error if another folder is in its place", async () => {
    const blocked = host(exporting(0));
    mkdirSync(join(blocked.folder, "cache/disk/other"), { recursive: true });
    await assert.rejects(make(blocked), ScriptError);
  });
});
