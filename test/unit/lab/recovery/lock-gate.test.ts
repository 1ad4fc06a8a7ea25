import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { mock } from "node:test";
import { type Process, processes } from "../../../../lab/hosts/processes.ts";
import { passGateOf } from "../../../../lab/operate/state/locks.ts";
import { passLockGate } from "../../../../lab/recovery/lockGate.ts";
import { judgeLock, type Lock, type ProcessView } from "../../../../lab/recovery/locks.ts";
import { removeContainer } from "../../../../lab/recovery/removeContainer.ts";
import { type Sharing, sharingOf } from "../../../../lab/recovery/sharing.ts";
import { PROJECT } from "../../../../toolchain/environment.ts";
import { naming } from "../../../support/assertions.ts";
import { fakeProgramsOnPath } from "../../fakes.ts";

const FOLDER = "file:///backend";
const since = new Date(100_000);
const lock: Lock = { file: "/lock", since, owner: { pid: 7, user: "ann", host: "ci" } };
const ownerless: Lock = { file: "/lock", since };
const pulumi = (more: Partial<Process> = {}): Process => ({
  pid: 7,
  parent: 1,
  session: 7,
  started: 90_000,
  program: "pulumi",
  command: ["pulumi", "up"],
  cwd: "/",
  environment: { PULUMI_BACKEND_URL: FOLDER },
  ...more,
});
const view = (...processes: Process[]): ProcessView => ({
  hostName: "ci",
  processes,
  isWhole: true,
  sharingOf: () => "machine",
});
const container = (started: number, sharing: Sharing): ProcessView => ({
  ...view(pulumi({ pid: 1, program: "init", started })),
  isWhole: false,
  sharingOf: () => sharing,
});

describe("a stack's lock", () => {
  for (const [what, each, backend, seen, kind] of [
    ["its process runs", lock, FOLDER, view(pulumi()), "held"],
    [
      "its process runs in a container",
      lock,
      FOLDER,
      view(pulumi({ pid: 900, pidInContainer: 7 })),
      "held",
    ],
    ["its process runs, with a bucket", lock, "s3://states", view(pulumi()), "held"],
    ["its process has exited", lock, FOLDER, view(), "stale"],
    ["the clock has stepped by 5 s", lock, FOLDER, view(pulumi({ started: 104_900 })), "unproven"],
    ["a run that seems newer has its id", lock, FOLDER, view(pulumi({ started: 9e9 })), "unproven"],
    ["its program is renamed", lock, FOLDER, view(pulumi({ program: ".pulumi-wrapped" })), "held"],
    ["another program has its id", lock, FOLDER, view(pulumi({ program: "vim" })), "stale"],
    ["another machine has taken it", lock, FOLDER, { ...view(), hostName: "laptop" }, "unproven"],
    ["a container looks at a volume", lock, FOLDER, container(0, "machine"), "unproven"],
    ["a container looks that is newer", lock, FOLDER, container(100_000, "own"), "unproven"],
    ["a container looks at its own folder", lock, FOLDER, container(0, "own"), "stale"],
    [
      "a namesake may share the bucket",
      { ...lock, file: "s3://states/a.json" },
      "s3://states",
      { ...view(), sharingOf },
      "unproven",
    ],
    ["no processes can be listed", lock, FOLDER, { ...view(), processes: undefined }, "unproven"],
    ["Pulumi Cloud has it", ownerless, "https://app.pulumi.com/ann", view(), "unproven"],
    ["it is unreadable, and a run uses the backend", ownerless, FOLDER, view(pulumi()), "held"],
    [
      "it is unreadable, and no run uses the backend",
      ownerless,
      "file:///other",
      view(pulumi()),
      "stale",
    ],
  ] as const) {
    it(`is ${kind} if ${what}`, () => assert.equal(judgeLock(each, backend, seen).kind, kind));
  }
});

describe("the start of a process", () => {
  afterEach(() => {
    mock.restoreAll();
    syncBuiltinESMExports();
  });

  it("stays the same when the clock steps, so that the process does not seem to have exited", () => {
    const ownStart = () => processes().find(({ pid }) => pid === process.pid)?.started;
    const before = ownStart() ?? assert.fail();
    const { readFileSync } = fs;
    mock.method(fs, "readFileSync", (file: string, encoding: "utf8") =>
      file === "/proc/stat" ? "btime 5\n" : readFileSync(file, encoding),
    );
    syncBuiltinESMExports();
    assert.equal(ownStart(), before);
  });
});

describe("the gate before a removal", () => {
  const { program } = fakeProgramsOnPath();
  const gateWith = (locks: Lock[], seen = view()) =>
    passLockGate({ name: "mine", backend: FOLDER, readLocks: async () => [...locks] }, () => seen);
  const refreshSays = (text: string) => program("pulumi", `echo '${text}' >&2; exit 255`);

  it("names the process that holds the lock", () =>
    assert.rejects(gateWith([lock], view(pulumi())), /kill -INT 7$/));

  it("notices a run that has begun since the plan", async () => {
    const locks: Lock[] = [];
    const gate = await gateWith(locks);
    await gate.refuseNewRun();
    locks.push(lock);
    await assert.rejects(gate.refuseNewRun(), /again/);
  });

  it("stops the lab's commands during a colleague's update in a bucket", async () => {
    refreshSays(`error: the stack is currently locked by 1 lock(s).
      s3://states/a.json: created by bob@laptop (pid 12) at 2026-01-01T00:00:00Z`);
    await assert.rejects(passGateOf("mine", "s3://states"), naming("bob", "pulumi cancel"));
  });

  it("takes only a clear answer of a bucket for no lock", async () => {
    refreshSays("error: AccessDenied");
    await assert.rejects(passGateOf("mine", "s3://states"), /AccessDenied/);
    refreshSays("error: no resource named none found");
    assert.deepEqual((await passGateOf("mine", "s3://states")).stale, []);
  });
});

describe("carrying out a plan", () => {
  it("removes no container that could not be stopped", async () => {
    const verbs: string[] = [];
    const docker = (failing: string) => async (command: readonly string[]) => {
      verbs.push(command.slice(1).join(" "));
      assert.notEqual(command[1], failing);
      return "";
    };
    await assert.rejects(removeContainer(docker("stop"), "db"));
    await removeContainer(docker(""), "db");
    assert.deepEqual(verbs, ["stop db", "stop db", "rm --force db"]);
  });

  it("reaches the last step after the reader of the output has ended", () => {
    const commands = join(PROJECT, "lab/commands");
    const script = `import { setTimeout } from "node:timers/promises";
      import { carryOut } from "${commands}/terminal/steps.ts";
      import { outliveReader } from "${commands}/terminal/pipe.ts";
      outliveReader();
      await carryOut(Array(9).fill({ fix: "waits", repair: () => setTimeout(20) }));
      console.error("done");`;
    const pipeline = '"$0" --input-type=module --eval "$1" | head -n 1';
    const { stderr } = spawnSync("sh", ["-c", pipeline, process.execPath, script]);
    assert.equal(String(stderr), "done\n");
  });
});
