import assert from "node:assert/strict";
import { LOCAL_SHELL } from "../../../../components/internal/shell/hostShell.ts";
import { restore } from "../../../../lab/etcd/restore.ts";
import { fakePrograms } from "../../fakes.ts";
import { backupOf, v3 } from "./backups.ts";

const LISTED = 'v3 {"key":"YQ==","mod_revision":2,"sha256":"v"}';

/** Restores three fake hosts, and returns the verbs that the hosts have run, and the error. */
async function restored({ failing = [] as string[], interruptedAt = "", listed = LISTED }) {
  const { program, PATH } = fakePrograms();
  // Every script runs under `timeout`.
  program("timeout", `printf '%s\\n' keys '${listed}' listed prepared`);
  const interruption = new AbortController();
  const verbs: string[] = [];
  const hosts = ["a", "b", "c"].map((name) => {
    const run = async (_command: unknown, _ms?: number, input = "") => {
      const call = `${input.split("\n").at(-2)} ${name}`;
      verbs.push(call);
      if (call === interruptedAt) interruption.abort(new Error("interrupted"));
      if (failing.includes(call)) throw new Error("broken pipe");
      return "";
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
    locksV2: false,
    progress: { report() {}, show() {} },
    signal: interruption.signal,
  };
  const error = await restore(request).catch(String);
  return { verbs: verbs.join(", "), error };
}

describe("an etcd restore", () => {
  const SWITCHED = "withdraw b, withdraw c, switch a";

  it("stops the other members before the first member serves the backup", async () =>
    assert.deepEqual(await restored({}), {
      verbs: `${SWITCHED}, add a, join b, add a, join c, finish a, finish b, finish c`,
      error: undefined,
    }));

  it("touches no member if the scratch member's keys differ from the backup", async () => {
    const { verbs, error } = await restored({ listed: LISTED.replace('"v"', '"other"') });
    assert.deepEqual([verbs, /"a"/.test(String(error))], ["", true]);
  });

  it("puts back only the members that it has tried to stop, and removes the prepared data", async () =>
    assert.equal(
      (await restored({ failing: ["withdraw b"] })).verbs,
      "withdraw b, put_back b, finish a",
    ));

  it("puts all members back after a signal, the restored member first", async () =>
    assert.equal(
      (await restored({ interruptedAt: "join b" })).verbs,
      `${SWITCHED}, add a, join b, put_back a, put_back b, put_back c`,
    ));

  it("reports the folder with the old data only if the rollback fails too", async () => {
    assert.doesNotMatch(String((await restored({ failing: ["switch a"] })).error), /data\.before-/);
    const { error } = await restored({ failing: ["switch a", "put_back a"] });
    assert.match(String(error), / a .*data\.before-\d{4}/);
  });
});
