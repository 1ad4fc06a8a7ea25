import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { assignments, readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../../fakes.ts";

const FAILED_CLOSE = "Could not close DB: timeout waiting for leave broadcast";
const VARIABLES = {
  ADDRESS: "10.0.0.12",
  DATA_ADDRESS: "10.0.0.12",
  DATA_PORT: "4789",
  JOIN: "10.0.0.11",
  CLUSTER: "new",
  TOKEN: "token",
  REATTACH: ":",
};

interface Host {
  /** The id of the swarm that the engine is in. By default the engine is in no swarm. */
  readonly swarm?: string;
  /** The program that listens on port 7946 until the engine restarts. */
  readonly listener?: string;
  /** How many times `ss` shows that program. */
  readonly sightings?: number;
  readonly log?: string;
  readonly hasSystemd?: boolean;
  readonly failsToRestart?: boolean;
}

/** Runs a script's `up` on a fake host, and returns the exit code and the changes in their order. */
function up(file: string, host: Host, variables = {}) {
  const { swarm, listener, sightings = 99, log = "", hasSystemd = true, failsToRestart } = host;
  const { folder, program, sh } = fakePrograms();
  const changes = join(folder, "changes");
  const count = (name: string) => `$(echo >>${folder}/${name}; wc -l <${folder}/${name})`;
  writeFileSync(changes, "");
  mkdirSync(join(folder, "dockernet-swarm"));
  writeFileSync(join(folder, "dockernet-swarm/owner"), "\n");
  if (swarm) writeFileSync(join(folder, "dockernet-swarm/cluster"), swarm);
  for (const name of ["sleep", "flock"]) program(name, "");
  program("id", "echo 0");
  program("date", `echo $((3 * ${count("clock")}))`);
  program("ip", "echo '1: eth0 inet 10.0.0.12/24 brd 10.0.0.255'");
  program("journalctl", `echo '${log}'`);
  const socket = listener ? `LISTEN 0 9 *:7946 *:* users:(("${listener}",pid=1,fd=3))` : "";
  program("ss", `[ ${count("looks")} -gt ${sightings} ] || echo '${socket}'`);
  program("curl", `echo join >>${changes}; echo 'status 200'`);
  program(
    "systemctl",
    `case "$*" in
      *ActiveState*) echo ${hasSystemd ? "active" : "inactive"} ;;
      restart*) echo restart >>${changes}; ${!failsToRestart} ;; esac`,
  );
  program(
    "docker",
    `case "$*" in
      *DockerRootDir*) echo ${folder} ;; *LiveRestore*) echo false ;;
      *Swarm.NodeID*) echo own ;;
      *LocalNodeState*) if [ -z '${swarm ?? ""}' ] || grep -q leave ${changes}; then echo inactive; else echo active; fi ;;
      "swarm leave"* | "swarm init"*) echo $2 >>${changes} ;;
      "ps --format"*) printf '%s\\n' 'standalone ' 'replica task1' ;;
      start*) echo "$*" >>${changes} ;; esac`,
  );
  const script = readScript(
    new URL(`../../../../../components/swarm/cluster/${file}`, import.meta.url),
  );
  // The unit would be written to this machine's /etc.
  const text = withVerbs(`${script}\nadd_reattach_unit() { :; }; remove_reattach_unit() { :; }`);
  const { status } = sh(`${assignments({ ...VARIABLES, ...variables })}\n${text}`, {
    verb: file === "rejoin.sh" ? "up" : "update",
    env: { TMPDIR: folder },
  });
  return [status, ...readFileSync(changes, "utf8").split("\n").filter(Boolean)];
}

describe("an engine that enters a swarm", () => {
  const RESTART = ["restart", "start standalone"];
  const stuck = { listener: "dockerd" };

  for (const [what, host, expected] of [
    ["keeps port 7946 as it leaves", { ...stuck, swarm: "old" }, [0, "leave", ...RESTART, "join"]],
    ["has kept port 7946 since an earlier leave", stuck, [0, ...RESTART, "join"]],
    [
      "has joined with a stuck gossip",
      { ...stuck, swarm: "new", log: FAILED_CLOSE },
      [0, ...RESTART],
    ],
    ["leaves and frees the port", { swarm: "old" }, [0, "leave", "join"]],
    ["frees the port after a moment", { ...stuck, sightings: 2 }, [0, "join"]],
    ["is a healthy member", { ...stuck, swarm: "new" }, [0]],
    ["finds another program on the port", { listener: "serf" }, [0, "join"]],
    ["is stuck without systemd", { ...stuck, hasSystemd: false }, [1]],
    ["is stuck and fails to restart", { ...stuck, failsToRestart: true }, [1, "restart"]],
  ] as const) {
    const [status, ...changes] = expected;
    it(`${what}: ${changes.join(", ") || "no change"}, exit code ${status}`, () =>
      assert.deepEqual(up("node.sh", host), expected));
  }

  it("is stuck as the first manager: restarts before it creates or rejoins the swarm", () => {
    assert.deepEqual(up("node.sh", stuck, { JOIN: "" }), [0, ...RESTART, "init"]);
    assert.deepEqual(up("rejoin.sh", stuck), [0, ...RESTART, "join"]);
  });
});

describe("a worker whose node the managers have removed", () => {
  it("leaves, restarts its engine with its containers, and joins again", () => {
    const changes = up("node.sh", { swarm: "new" }, { REMOVED: "own" });
    assert.deepEqual(changes, [0, "leave", "restart", "start standalone", "join"]);
  });

  it("stays as it is once it has joined as another node", () => {
    assert.deepEqual(up("node.sh", { swarm: "new" }, { REMOVED: "former" }), [0]);
  });
});
