import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { shellScript } from "../../../../../components/internal/shell/facts.ts";
import { unframed } from "../../../../../components/internal/shell/frame.ts";
import { assignments, readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { runOverSsh } from "../../../../../lab/hosts/overSsh.ts";
import { scratchFolder } from "../../../../support/workshop.ts";
import { fakePrograms, fakeProgramsOnPath } from "../../../fakes.ts";

const urlOf = (path: string): URL => new URL(`../../../../../${path}`, import.meta.url);
const scriptWith = (up: string): string =>
  withVerbs(
    `STEP=systems-${process.pid}\ncheck() { :; }\ndown() { :; }\nholds() { up; }\nup() { ${up}\n}`,
  );

describe("on a host whose sudo leaves /usr/local out of PATH", () => {
  const { program, sh } = fakeProgramsOnPath();
  const env = { PATH: "/usr/bin:/bin" };
  const TELL = "printenv PATH";
  const COMPLETE = /^\/usr\/bin:\/bin:.*\/usr\/local\/bin:\/usr\/sbin/m;
  before(() => {
    program("ssh", 'for last; do :; done; exec sh -c "$last"');
    program("sudo", `shift; PATH=${env.PATH} exec "$@"`);
  });

  it("host scripts and drift probes get /usr/local/bin appended to PATH", () => {
    for (const verb of ["up", "holds"])
      assert.match(sh(scriptWith(TELL), { verb, env }).stdout, COMPLETE);
  });

  it("the image copy script gets /usr/local/bin appended to PATH", () => {
    const login = assignments({
      NAME: "h",
      SSH_OPTIONS: "-q",
      SSH_PORT: "22",
      DESTINATION: "h",
      SUDO: "sudo -n",
    });
    const script = readScript(urlOf("components/image/copy/send.sh"));
    assert.match(
      sh(`${login}\n${script}\nENGINE_IN_USE=:; run_on_remote_engine '${TELL}'`).stdout,
      COMPLETE,
    );
  });

  it("the `lab` command's SSH calls, facts and captures get /usr/local/bin appended to PATH", async () => {
    const access = {
      address: "127.0.0.1",
      port: 22,
      user: "ann",
      hostKey: "ssh-ed25519 AAAA",
      sudo: true,
    };
    assert.match(await runOverSsh(access, TELL), COMPLETE);
    for (const path of ["lab/hosts/facts.sh", "lab/network/capture/tcpdump.sh"])
      assert.match(
        sh(shellScript([{ script: urlOf(path), call: TELL }]), { env }).stdout,
        COMPLETE,
      );
  });
});

describe("the lock file of a host script", () => {
  const { sh } = fakePrograms();

  it("is in XDG_RUNTIME_DIR or HOME if /run is not writable, and never in a shared folder", () => {
    const script = scriptWith(`echo "\${dockernet_held_lock-}"`).replace(" /run/ ", " /absent/ ");
    const lock = (env: NodeJS.ProcessEnv) =>
      unframed(sh(script, { verb: "up", env }).stdout) ?? assert.fail();
    const HOME = scratchFolder();
    const XDG_RUNTIME_DIR = scratchFolder();
    assert.deepEqual([lock({ HOME, XDG_RUNTIME_DIR }), lock({ HOME })].map(dirname), [
      XDG_RUNTIME_DIR,
      HOME,
    ]);
    assert.deepEqual([readdirSync(HOME), readdirSync(XDG_RUNTIME_DIR), lock({})], [[], [], ""]);
  });

  it("stays locked while a verb outlives its killed shell, as happens with uutils' timeout", () => {
    const up = `kill -9 $$; while [ -e /proc/$$/fd/8 ]; do sleep 0.01; done
      flock -n "$dockernet_held_lock" true || echo held >&7; dockernet_end_run`;
    const { stdout } = sh(`exec 7>&1\n${scriptWith(up)}`, {
      verb: "up",
      env: { HOME: scratchFolder() },
    });
    assert.equal(stdout, "held\n");
  });
});
