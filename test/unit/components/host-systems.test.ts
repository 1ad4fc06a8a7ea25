import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import { unframed } from "../../../components/host-script/frame.ts";
import { assignments, readScript, withVerbs } from "../../../components/host-script/scriptText.ts";
import { shellScript } from "../../../lab/hosts/facts.ts";
import { runOverSsh } from "../../../lab/hosts/overSsh.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { fakePrograms, fakeProgramsHere } from "../fakes.ts";

const urlOf = (path: string): URL => new URL(`../../../${path}`, import.meta.url);
const scriptWith = (up: string): string =>
  withVerbs(
    `STEP=systems-${process.pid}\ncheck() { :; }\ndown() { :; }\nholds() { up; }\nup() { ${up}\n}`,
  );

describe("on a host whose sudo leaves /usr/local out of PATH", () => {
  const { program, sh } = fakeProgramsHere();
  const env = { PATH: "/usr/bin:/bin" };
  const TELL = "printenv PATH";
  const COMPLETE = /^\/usr\/bin:\/bin:.*\/usr\/local\/bin:\/usr\/sbin/m;
  before(() => {
    program("ssh", 'for last; do :; done; exec sh -c "$last"');
    program("sudo", `shift; PATH=${env.PATH} exec "$@"`);
  });

  it("the scripts of components and their probes have it, after the host's own folders", () => {
    for (const verb of ["up", "holds"])
      assert.match(sh(scriptWith(TELL), { verb, env }).stdout, COMPLETE);
  });

  it("the copy of an image has it", () => {
    const login = assignments({
      NAME: "h",
      SSH_OPTIONS: "-q",
      SSH_PORT: "22",
      DESTINATION: "h",
      SUDO: "sudo -n",
    });
    const script = readScript(urlOf("components/image-copy/send.sh"));
    assert.match(sh(`${login}\n${script}\nENGINE_IN_USE=:; there '${TELL}'`).stdout, COMPLETE);
  });

  it("the commands, facts and captures of lab have it", async () => {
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

describe("the lock of a step", () => {
  const { sh } = fakePrograms();

  it("is in a folder of the user who cannot write to /run, and never in a shared one", () => {
    const script = scriptWith(`echo "\${held-}"`).replace(" /run/ ", " /absent/ ");
    const lock = (env: NodeJS.ProcessEnv) =>
      unframed(sh(script, { verb: "up", env }).stdout) ?? assert.fail();
    const [HOME, XDG_RUNTIME_DIR] = [scratchFolder(), scratchFolder()];
    assert.deepEqual([lock({ HOME, XDG_RUNTIME_DIR }), lock({ HOME })].map(dirname), [
      XDG_RUNTIME_DIR,
      HOME,
    ]);
    assert.deepEqual([readdirSync(HOME), readdirSync(XDG_RUNTIME_DIR), lock({})], [[], [], ""]);
  });

  it("is held by a verb that outlives its shell, as after the time limit of uutils", () => {
    const up = `kill -9 $$; while [ -e /proc/$$/fd/8 ]; do sleep 0.01; done
      flock -n "$held" true || echo held >&7; tidy`;
    const { stdout } = sh(`exec 7>&1\n${scriptWith(up)}`, {
      verb: "up",
      env: { HOME: scratchFolder() },
    });
    assert.equal(stdout, "held\n");
  });
});
