import assert from "node:assert/strict";
import { unboundedHistoryProblem } from "../../../../components/etcd/args/compaction.ts";
import { issuedDays, renewalOf } from "../../../../components/etcd/certificates/expiry.ts";
import { cliArgumentsIn, involvesPlan } from "../../../../components/internal/pulumi/cliCommand.ts";
import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../fakes.ts";
import { inFakeCluster } from "./fakeCluster.ts";

const scriptOf = (path: string) =>
  readScript(new URL(`../../../../components/${path}`, import.meta.url));

describe("the renewal of etcd's certificates", () => {
  const short = { validFrom: "2026-12-31T23:00:00Z", validTo: "2027-01-31T00:00:00Z" };
  const long = { validFrom: "2026-01-01T00:00:00Z", validTo: "2036-01-01T00:00:00Z" };

  it("is due when the first certificate enters its last third", () =>
    assert.deepEqual(
      [renewalOf([long, short]).toISOString(), issuedDays(short)],
      ["2027-01-20T23:40:00.000Z", 30],
    ));

  for (const [words, env, isPlanned] of [
    ["up --yes", {}, false],
    ["up --message --planned", {}, false],
    ["up --plan p.json", {}, true],
    ["preview --save-plan=p.json", {}, true],
    ["up --strict", {}, true],
    ["up", { PULUMI_EXPERIMENTAL: "true" }, true],
    ["up", { PULUMI_EXPERIMENTAL: "false" }, false],
    ["up", { PULUMI_OPTION_PLAN: "p.json" }, true],
  ] as const)
    it(`${isPlanned ? "waits" : "goes ahead"} in ${words} with ${JSON.stringify(env)}`, () =>
      assert.equal(involvesPlan(words.split(" "), env), isPlanned));

  it("reads the CLI above a program, or below an inline program, and no other CLI", () => {
    const processes = [
      [1, 0, "sh -c pulumi"],
      [2, 1, "/bin/pulumi up --plan p"],
      [3, 2, "/bin/pulumi-language-nodejs"],
      [4, 3, "node run"],
      [5, 4, "pulumi stack export"],
      [6, 1, "node inline"],
      [7, 6, "pulumi preview --client=127.0.0.1:1"],
    ].map(([pid, parentPid, line]) => ({
      pid: Number(pid),
      parentPid: Number(parentPid),
      words: String(line).split(" "),
    }));
    const commands = [4, 6, 1].map((pid) => cliArgumentsIn(processes, pid)[0]);
    assert.deepEqual(commands, ["up", "preview", undefined]);
  });
});

describe("an etcd cluster that never compacts", () => {
  for (const [bytes, quota, asks] of [
    [2 ** 30 - 1, undefined, false],
    [2 ** 30, undefined, true],
    [2 ** 30, "0", true],
    [2 ** 30, "8000000000", false],
    [2 ** 33, "-1", false],
  ] as const)
    it(`${asks ? "needs" : "needs no"} choice at ${bytes} bytes and the quota ${quota}`, () => {
      const flags: Record<string, string> = quota ? { "quota-backend-bytes": quota } : {};
      assert.equal(unboundedHistoryProblem(bytes, flags) !== undefined, asks);
    });
});

describe("a script on a host whose login sets variables", () => {
  const env = {
    ETCDCTL_ENDPOINTS: "x",
    ETCD_NAME: "x\nETCD_OTHER=y",
    DOCKER_HOST: "x",
    DOCKER_CONFIG: "x",
  };
  const left = (path: string) =>
    fakePrograms()
      .sh(`${scriptOf(path)}\nenv`, { env: { ...env, NAME: "a", OWNER: "a/b" } })
      .stdout.match(/^(ETCD|DOCKER)\w*/gm)
      ?.sort();

  it("passes none of etcd's on", () =>
    assert.deepEqual(left("etcd/scripts/quorum.sh"), ["DOCKER_CONFIG", "DOCKER_HOST"]));

  it("asks the host's own engine for a swarm", () =>
    assert.deepEqual(left("swarm/cluster/manager.sh"), [
      "DOCKER_CONFIG",
      "ETCDCTL_ENDPOINTS",
      "ETCD_NAME",
      "ETCD_OTHER",
    ]));
});

describe("a question to an etcd cluster", () => {
  it("is confirmed only by a member with a quorum", () => {
    const answer = (member: Record<string, string>) =>
      inFakeCluster("quorum.sh", { a: member }, "print_tls_problem() { :; }; confirm").stdout;
    assert.deepEqual([answer({}), /^a \(/.test(answer({ noQuorum: "" }))], ["confirmed\n", true]);
  });

  it("shows the last line of etcdctl's log if etcdctl does not start", () =>
    assert.equal(
      inFakeCluster("quorum.sh", {}, "print_etcdctl_reason 'first\nfatal: shadowed\n'").stdout,
      "fatal: shadowed\n",
    ));

  it("goes to the leader to promote a learner", () => {
    const code = `cluster_urls=http://a:2379,http://b:2379
      run_etcdctl() {
        case $1-$3 in
        http://b:2379-endpoint) echo "$1, b, 3.5.16, 20 kB, true, false" ;;
        *-endpoint) echo "$1, a, 3.5.16, 20 kB, false, false" ;;
        *) echo "$1" >promoter ;;
        esac
      }
      is_voter() { [ -e promoter ]; }; print_member_id() { echo c; }
      await_health() { :; }; check_joined_data() { :; }
      promote_to_voter; cat promoter`;
    assert.equal(inFakeCluster("member.sh", {}, code).stdout, "http://b:2379\n");
  });
});
