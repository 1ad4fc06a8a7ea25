import assert from "node:assert/strict";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../../fakes.ts";

const NODE = readScript(
  new URL("../../../../../components/swarm/cluster/node.sh", import.meta.url),
);

describe("the removal of a swarm node", () => {
  /** Runs `down` on a manager, and lets one program fail if its arguments match the pattern. */
  function down(owner: string, services: string, failing?: { name: string; pattern: string }) {
    const { folder, program, sh } = fakePrograms();
    mkdirSync(join(folder, "dockernet-swarm"));
    writeFileSync(join(folder, "dockernet-swarm/owner"), `${owner}\n`);
    program("id", "echo 0");
    program(
      "docker",
      `case "$*" in
        *DockerRootDir*) echo ${folder} ;;
        *LocalNodeState*) if [ -e ${folder}/left ]; then echo inactive; else echo active; fi ;;
        "service ls"*--filter*) ;;
        "service ls"*) echo ${services} ;;
        "swarm leave"*) touch ${folder}/left ;; esac`,
    );
    if (failing) {
      const { name, pattern } = failing;
      program(name, `case "$*" in ${pattern}) exit 2 ;; esac; PATH=\${PATH#*:} exec ${name} "$@"`);
    }
    // The unit would be removed from this machine's /etc.
    const script = withVerbs(`${NODE}\nremove_reattach_unit() { :; }`);
    sh(`OWNER=shop/dev\n${script}`, { verb: "down", env: { TMPDIR: folder } });
    return { hasLeft: existsSync(join(folder, "left")) };
  }

  it("leaves a swarm of its own that nobody else uses", () =>
    assert.ok(down("shop/dev", "").hasLeft));

  it("stays in another environment's swarm if the owner mark cannot be read", () =>
    assert.ok(!down("shop/prod", "", { name: "cat", pattern: "*/owner" }).hasLeft));

  it("stays for somebody else's service, even if grep fails", () =>
    assert.ok(!down("shop/dev", "web", { name: "grep", pattern: "*" }).hasLeft));
});
