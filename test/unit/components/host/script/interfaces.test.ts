import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { assignments, readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../../fakes.ts";

const VARIABLES = assignments({
  OWNER: "dockernet/mine",
  NAME: "a",
  A_NAMESPACE: "one",
  A_NAME: "a",
  B_NAMESPACE: "two",
  B_NAME: "b",
});

/** The calls that remove an object whose owner mark is an interface's alias. */
const REMOVALS = {
  "components/network/scripts/namespace.sh": "exists() { :; }; down",
  "components/network/scripts/veth.sh": "down",
  "components/practice/vm/vm.sh": "rm_tap a",
  "lab/operate/orphans/interface.sh": "down",
};

const marked = (mark: string) => `printf '%s\\n' '7: a@if2: <UP> mtu 1500 \\    alias ${mark}'`;
const failing = (message: string) => `echo '${message}' >&2; exit 1`;

function run(path: string, call: string, onShow: string) {
  const { folder, program, sh } = fakePrograms();
  program("id", "echo 0");
  program("ip", `case "$*" in *show*) ${onShow} ;; *delete*) : >${folder}/deleted ;; esac`);
  const script = readScript(new URL(`../../../../../${path}`, import.meta.url));
  const { status } = sh(`${VARIABLES}\n${script}\nset -eu\n${call}\n`);
  return { status, isDeleted: existsSync(join(folder, "deleted")) };
}

describe("the removal of an object that is marked by an interface's alias", () => {
  for (const [path, call] of Object.entries(REMOVALS)) {
    it(`deletes only this environment's object: ${path}`, () => {
      assert.deepEqual(run(path, call, marked("dockernet/mine")), { status: 0, isDeleted: true });
      assert.deepEqual(run(path, call, marked("dockernet/other")), { status: 0, isDeleted: false });
    });

    it(`succeeds if the interface or its namespace is gone: ${path}`, () => {
      for (const message of [
        'Device "a" does not exist.',
        "RTNETLINK answers: No such device",
        'Cannot open network namespace "one": No such file or directory',
        'setting the network namespace "one" failed: Invalid argument',
      ]) {
        assert.deepEqual(run(path, call, failing(message)), { status: 0, isDeleted: false });
      }
    });

    it(`fails if ip fails for another reason: ${path}`, () => {
      const onShow = failing("Cannot open netlink socket: Too many open files");
      assert.deepEqual(run(path, call, onShow), { status: 1, isDeleted: false });
    });
  }
});

describe("the update of a veth pair", () => {
  it("keeps the pair if the peer of an end cannot be read", () => {
    const call = `ip() { case "$*" in *iflink) return 1 ;; *ifindex) echo 7 ;; *) command ip "$@" ;; esac; }; up`;
    const result = run("components/network/scripts/veth.sh", call, marked("dockernet/mine"));
    assert.deepEqual(result, { status: 1, isDeleted: false });
  });
});
