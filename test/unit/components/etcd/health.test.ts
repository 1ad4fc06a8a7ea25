import assert from "node:assert/strict";
import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { run } from "../../../../components/internal/util/run.ts";
import { openSession } from "../../../../lab/hosts/sessions.ts";
import quorum from "../../../../lab/verify/checks/kinds/quorum.ts";
import type { Check } from "../../../../stacks/checks/kinds.ts";

const SCRIPT = new URL("../../../../components/etcd/scripts/etcdctl.sh", import.meta.url);
const URL_1 = "http://10.0.0.1:2379";

describe("an etcd member", () => {
  for (const [what, said, has] of [
    [
      "reports that it is healthy",
      `${URL_1} is healthy: successfully committed proposal: took = 18.2ms`,
      true,
    ],
    [
      "reports an active alarm, in the format of etcd 3.5 and later",
      `${URL_1} is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE `,
      true,
    ],
    [
      "times out committing a proposal",
      `${URL_1} is unhealthy: failed to commit proposal: context deadline exceeded`,
      false,
    ],
    [
      "cannot fetch the alarm list",
      `${URL_1} is unhealthy: failed to commit proposal: Unable to fetch the alarm list`,
      false,
    ],
  ] as const) {
    it(`${has ? "has" : "is not known to have"} a quorum if it ${what}`, async () =>
      assert.equal(
        await run("sh", ["-c", '. "$0"; list_quorate_urls "$1"', SCRIPT.pathname, said]),
        has ? URL_1 : "",
      ));
  }

  const row = "8e9e05c52164694d, started, a, http://10.0.0.1:2380, http://10.0.0.1:2379";
  for (const [what, known, id, expected] of [
    ["a learner if the member list flags it as one", `${row}, true`, "8e9e05c52164694d", "learner"],
    ["a voter if its learner flag is false", `${row}, false`, "8e9e05c52164694d", "voter"],
    ["a voter if its etcd version has no learner flag", row, "8e9e05c52164694d", "voter"],
    ["of unknown role until its log records a member id", `${row}, false`, "", ""],
    ["of unknown role while its cluster does not respond", "", "8e9e05c52164694d", ""],
  ] as const) {
    it(`is ${what}`, async () => {
      const script = `${readScript(new URL("membership.sh", SCRIPT))}
        run_etcdctl() { echo "$known"; }
        print_member_id() { echo "$id"; }
        print_member_role`;
      assert.equal(await run("sh", ["-c", script], { env: { known, id } }), expected);
    });
  }

  it("passes the quorum check only if the verdict is complete and clean", async () => {
    const members = { a: URL_1 };
    const check = {
      kind: "quorum",
      id: "9.3",
      title: "",
      row: "9.3",
      lab: "overlay",
      on: "a",
      members,
    } as Extract<Check, { kind: "quorum" }>;
    const answers: readonly (readonly [end: string, answer: object])[] = [
      ["/v2/members", { members: [{ name: "a", clientURLs: [URL_1], peerURLs: [] }] }],
      ["/version", { etcdserver: "3.3.27" }],
    ];
    const passed = async (room: string) => {
      const session = openSession("a", async (command) => {
        if (command.some((word) => word.endsWith("\nroom"))) return room;
        if (command.some((word) => word.includes("\nstanding\n"))) return "standing quorum";
        const found = answers.find(([end]) => command.at(-1)?.endsWith(end));
        return found ? JSON.stringify(found[1]) : Promise.reject(new Error("no answer"));
      });
      return (await quorum.probe(check, () => session)).passed;
    };
    assert.equal(await passed("data whole"), true);
    assert.equal(await passed("unknown the cluster does not list its alarms"), false);
    assert.equal(await passed("problem etcd-compact alarm NOSPACE"), false);
  });
});
