import assert from "node:assert/strict";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../../fakes.ts";

describe("a first up that fails while it holds a lock", () => {
  for (const [file, withLock] of [
    ["host/library/packages.sh", "with_install_lock"],
    ["image/on-host/names.sh", "with_name_lock"],
    ["host/guard/rules.sh", "lock_claims;"],
  ]) {
    it(`is undone by a down that needs the same lock: ${withLock}`, () => {
      const { folder, program, sh } = fakePrograms();
      // This flock fails where the real one would wait.
      program("flock", `for fd; do :; done; PATH=\${PATH#*:} exec flock --nonblock "$fd"`);
      const functions = readScript(new URL(`../../../../../components/${file}`, import.meta.url));
      const script = `NAME=a OWNER=b
        ${functions.replace(/<\/(usr\/local|var\/lib)$/m, `<${folder}`)}
        check() { :; }
        up() { ${withLock} exit 7; }
        down() { ${withLock} echo first; ${withLock} echo second; }`;
      const { status, stderr } = sh(withVerbs(script), { verb: "up", env: { TMPDIR: folder } });
      assert.deepEqual([status, stderr], [7, "first\nsecond\n"]);
    });
  }
});
