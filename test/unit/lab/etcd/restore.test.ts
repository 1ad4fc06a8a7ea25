import assert from "node:assert/strict";
import { LOCAL_SHELL } from "../../../../components/internal/shell/hostShell.ts";
import type { MemberInspection } from "../../../../lab/etcd/inspect.ts";
import { restore } from "../../../../lab/etcd/restore.ts";
import { fakePrograms } from "../../fakes.ts";
import { backupOf, v3 } from "./backups.ts";

const LISTED = 'v3 {"key":"YQ==","mod_revision":2,"sha256":"v"}';

/**
 * Restores three fake hosts, and returns the verbs that the hosts have run, and the error. `stopped`
 * are the keys of members that were written to after the plan.
 */
async function restored({
  failing = [] as string[],
  interruptedAt = "",
  listed = LISTED,
  stopped = "",
  isLocked = false,
  overwrites = false,
}) {
  const { program, PATH } = fakePrograms();
  // Every script runs under `timeout`, and its verb is the last line but one.
  program(
    "timeout",
    `case $(tail -n 2) in
    hold*) ${isLocked ? "exit 1" : "echo held"} ;;
    list_stopped*) printf '%s\\n' keys '${stopped}' listed ;;
    *) printf '%s\\n' keys '${listed}' listed prepared ;;
    esac`,
  );
  const interruption = new AbortController();
  const verbs: string[] = [];
  const hosts = ["a", "b", "c"].map((name) => {
    const run = async (_command: unknown, _ms?: number, input = "") => {
      const call = `${input.split("\n").at(-2)} ${name}`;
      verbs.push(call);
      if (call === interruptedAt) interruption.abort(new Error("interrupted"));
      if (failing.includes(call)) throw new Error("broken pipe");
      return stopped && "written 1";
    };
    const shell = { ...LOCAL_SHELL, environment: { PATH } };
    return {
      name,
      client: "",
      peer: "",
      session: { run },
      prepareShell: async () => ({ shell, removeKeys() {} }),
    };
  });
  const request = {
    hosts,
    backup: await backupOf([v3("a")]),
    networks: "backup" as const,
    members: hosts.map(() => ({}) as MemberInspection),
    locksV2: false,
    access: "",
    overwrites,
    progress: { report() {}, show() {} },
    signal: interruption.signal,
  };
  const error = await restore(request).catch(String);
  return { verbs: verbs.join(", "), error };
}

describe("an etcd restore", () => {
  const STOPPED = "withdraw a, withdraw b, withdraw c";
  const SWITCHED = `${STOPPED}, switch a`;
  const PUT_BACK = "halt a, halt b, halt c, put_back a, put_back b, put_back c";
  const FINISHED = "finish c, finish b, finish a";

  it("stops the other members before the first member serves the backup", async () =>
    assert.deepEqual(await restored({}), {
      verbs: `${SWITCHED}, add a, join b, add a, join c, ${FINISHED}`,
      error: undefined,
    }));

  it("touches no member if the scratch member's keys differ from the backup", async () => {
    const { verbs, error } = await restored({ listed: LISTED.replace('"v"', '"other"') });
    assert.deepEqual([verbs, /"a"/.test(String(error))], ["", true]);
  });

  it("touches no member if another restore has the lock", async () => {
    const { verbs, error } = await restored({ isLocked: true });
    assert.deepEqual([verbs, error !== undefined], ["", true]);
  });

  for (const [what, stopped, overwrites, goesOn] of [
    ["the backup's keys", LISTED, false, true],
    ["a newer key", LISTED.replace('"v"', '"new"'), false, false],
    ["keys that cannot be listed", "unlisted", false, false],
    ["a newer key, and --overwrite", LISTED.replace('"v"', '"new"'), true, true],
  ] as const)
    it(`${goesOn ? "goes on" : "goes back"} if the stopped members have ${what}`, async () => {
      const { verbs } = await restored({ stopped, overwrites });
      assert.ok(verbs.startsWith(goesOn ? SWITCHED : `${STOPPED}, ${PUT_BACK}`), verbs);
    });

  it("puts back only the members that it has tried to stop, and removes the prepared data", async () =>
    assert.equal(
      (await restored({ failing: ["withdraw b"] })).verbs,
      `withdraw a, withdraw b, halt a, halt b, put_back a, put_back b, ${FINISHED}`,
    ));

  it("puts all members back after a signal, the restored member first", async () =>
    assert.equal(
      (await restored({ interruptedAt: "join b" })).verbs,
      `${SWITCHED}, add a, join b, ${PUT_BACK}, ${FINISHED}`,
    ));

  it("reports the folder with the old data only if the rollback fails too", async () => {
    assert.doesNotMatch(String((await restored({ failing: ["switch a"] })).error), /data\.before-/);
    const { error } = await restored({ failing: ["switch a", "put_back a"] });
    assert.match(String(error), / a .*data\.before-\d{4}/);
  });
});
