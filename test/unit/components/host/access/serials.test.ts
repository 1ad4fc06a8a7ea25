import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { parseAnswer } from "../../../../../components/host/access/serials/askVm.ts";
import { hasReplaced } from "../../../../../components/host/access/serials/identify.ts";
import {
  issueOf,
  presentIssue,
  successorOf,
} from "../../../../../components/host/access/serials/rules.ts";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { assignments, readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../../fakes.ts";

const ID = "projects/acme/zones/a/instances/db";
const first = issueOf(ID, "1".repeat(48));
const left = { ...first, issuedToken: first.token, formerToken: "" };
const replaced = successorOf(first, ID, "replaced");
const emptied = successorOf(first, ID, "empty");
const renumbered = successorOf(first, "other", "replaced");
const answering = (hasToken?: boolean, isBlank = false, canTakeToken = true) => ({
  hasToken,
  isBlank,
  canTakeToken,
});

describe("the machine behind a cloud's id", () => {
  for (const [what, issued, answer, expected] of [
    ["it has the token", first, answering(true), first],
    ["it is silent", first, undefined, first],
    ["its token is unreadable", first, answering(), first],
    ["it lacks the token, as after refresh or --target", first, answering(false), emptied],
    ["Pulumi has replaced the VM under the same id", replaced, answering(false), replaced],
    ["Pulumi has replaced the VM, which is still silent", replaced, undefined, replaced],
    ["Pulumi has failed to delete the VM", replaced, answering(true), first],
    ["a VM with another id has the token from a snapshot", renumbered, answering(true), renumbered],
  ] as const) {
    it(`is ${expected === first ? "the recorded machine" : "new"} if ${what}`, () => {
      const { serial } = presentIssue({ issued, left, hadObjects: true, answer });
      assert.equal(serial, expected.serial);
    });
  }

  const adopted = { ...first, serial: ID };
  for (const [what, hadObjects, answer, isNew] of [
    ["has files of the stack", true, answering(undefined, false), false],
    ["is silent", true, undefined, false],
    ["is blank, and never had objects", false, answering(undefined, true), false],
    ["is blank to a login without root", true, answering(undefined, true, false), false],
    ["is blank, although it had objects", true, answering(undefined, true), true],
  ] as const) {
    it(`is ${isNew ? "new" : "adopted"} if a VM of 1.4.0 ${what}`, () => {
      const { serial } = presentIssue({ issued: adopted, left: undefined, hadObjects, answer });
      assert.equal(serial !== ID, isNew);
    });
  }

  it("gets a plain serial of its own in each generation", () => {
    const serials = new Set([first.serial, emptied.serial]);
    let issue = first;
    for (let generation = 0; generation < 100; generation += 1) {
      issue = successorOf(issue, ID, "replaced");
      assert.match(issue.serial, /^[0-9a-f]{16}$/);
      serials.add(issue.serial);
    }
    assert.equal(serials.size, 102);
  });

  it("has replaced the recorded machine if a preview plans it, but not if its update has failed", () => {
    const withoutId = { serial: undefined, isNew: false, token: undefined };
    assert.equal(hasReplaced({ ...withoutId, isSkipped: false }, first.serial), true);
    assert.equal(hasReplaced({ ...withoutId, isSkipped: true }, first.serial), false);
  });
});

/** Runs scripts on a machine whose /var/lib and /etc are scratch folders. */
function machine() {
  const fakes = fakePrograms();
  const path = (name: string) => join(fakes.folder, name);
  for (const folder of ["var/lib", "etc"]) mkdirSync(path(folder), { recursive: true });
  fakes.program("docker", ":");
  fakes.program("sync", ":");
  const run = (script: string, variables: Record<string, string>, verb = "") => {
    const moved = script.replaceAll(/(?<=[ =])\/(?=var\/lib|etc\/)/g, `${fakes.folder}/`);
    return fakes.sh(`${assignments(variables)}\n${moved}`, { verb });
  };
  const script = (name: string) =>
    readScript(new URL(`../../../../../components/host/access/serials/${name}`, import.meta.url));
  return {
    ...fakes,
    path,
    run,
    step: (verb: string, token: string, former = "") =>
      run(script("leave.sh"), { dockernet_token: token, dockernet_former_token: former }, verb),
    ask: (token = "") => parseAnswer(run(script("look.sh"), { TOKEN: token }).stdout),
    makeTokensUnreadable: () => symlinkSync("dockernet-machine", path("var/lib/dockernet-machine")),
  };
}

describe("the token on a machine", () => {
  it("is found only after it was left, and is never left by a confirmation", () => {
    const { step, ask } = machine();
    assert.equal(step("confirm", "ours").status, 1);
    assert.equal(ask("ours").hasToken, false);
    assert.equal(step("leave", "ours").stdout, "ours\n");
    assert.deepEqual([ask("ours").hasToken, step("confirm", "ours").status], [true, 0]);
  });

  it("takes the place of the predecessor's token, and of no other stack's token", () => {
    const { step, path } = machine();
    for (const token of ["former", "theirs"]) step("leave", token);
    step("leave", "ours", "former");
    assert.deepEqual(readdirSync(path("var/lib/dockernet-machine")).sort(), ["ours", "theirs"]);
  });

  it("is neither present nor absent if its folder cannot be read", () => {
    const { ask, makeTokensUnreadable } = machine();
    makeTokensUnreadable();
    assert.equal(ask("ours").hasToken, undefined);
  });

  it("is not needed to see that a machine is blank, unless the engine fails or has objects", () => {
    const { ask, program, path } = machine();
    assert.equal(ask().isBlank, true);
    for (const engine of ["exit 1", '[ "$1" != volume ] || echo data']) {
      program("docker", engine);
      assert.equal(ask().isBlank, false);
    }
    program("docker", ":");
    mkdirSync(path("etc/dockernet-etcd-a"));
    assert.equal(ask().isBlank, false);
  });
});

describe("a script of a VM", () => {
  const SCRIPT = withVerbs(
    'check() { :; }\nnote_run() { : >"$RAN"; }\nup() { note_run; }\ndown() { note_run; }\nholds() { note_run; }',
  );

  function outcomes(prepare: (vm: ReturnType<typeof machine>) => void, variables: object) {
    return ["up", "update", "holds", "down"].map((verb) => {
      const vm = machine();
      prepare(vm);
      const { status } = vm.run(SCRIPT, { RAN: vm.path("ran"), ...variables }, verb);
      if (existsSync(vm.path("ran"))) return "runs";
      return status === 0 ? "skips" : "fails";
    });
  }
  const leaving = (token: string) => (vm: ReturnType<typeof machine>) => vm.step("leave", token);
  const ours = { dockernet_token: "ours" };

  it("runs on its own machine, and on a machine that has got no token", () => {
    const all = ["runs", "runs", "runs", "runs"];
    assert.deepEqual(outcomes(leaving("ours"), ours), all);
    assert.deepEqual(outcomes(leaving("next"), { dockernet_token: "" }), all);
  });

  it("leaves the VM's successor alone, even with a pending down", () => {
    assert.deepEqual(outcomes(leaving("next"), ours), ["fails", "fails", "fails", "skips"]);
  });

  it("removes from the successor an object that lives on the engine's storage", () => {
    const onStorage = { ...ours, dockernet_storage: "disk" };
    assert.equal(outcomes(leaving("next"), onStorage).at(-1), "runs");
  });

  it("does nothing, and fails, if the token cannot be read", () => {
    const unreadable = outcomes((vm) => vm.makeTokensUnreadable(), ours);
    assert.deepEqual(unreadable, ["fails", "fails", "fails", "fails"]);
  });
});
