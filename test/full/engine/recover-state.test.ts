import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { delimiter, join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { nameOf } from "../../../components/internal/state/resource.ts";
import { DEFAULT_ENGINE } from "../../../components/internal/util/dockerNames.ts";
import { run } from "../../../components/internal/util/run.ts";
import { filterByLabels } from "../../../lab/hosts/labels.ts";
import { orphans, processes } from "../../../lab/hosts/processes.ts";
import { localHostSession } from "../../../lab/hosts/sessions.ts";
import { inspectStateFile } from "../../../lab/operate/state/copies.ts";
import { parseExport } from "../../../lab/operate/state/stackExport.ts";
import { RECORD_TYPE } from "../../../stacks/settings/lastOutputs.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { backendFolder, locksFolder, stacksFolder } from "../../../toolchain/fileBackend.ts";
import { which } from "../../../toolchain/run.ts";
import { eventually } from "../../support/assertions.ts";
import { NPX_PULUMI } from "../../support/environment/begin.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import { labCommand, type Outcome } from "../../support/environment/labCommand.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

describe("lab recover after an interrupted update or a damaged Pulumi state", function () {
  this.timeout(400_000);
  let lab: Environment;
  let backend: string;
  let state: string;
  let scratch: string;
  const stand: ChildProcess[] = [];

  const recover = (...args: string[]) => labCommand(lab, "recover", ...args);
  const green = async ({ code, stdout, stderr }: Outcome) => {
    assert.match(stdout, / recovered: \d+ passed, 0 failed/, stdout + stderr);
    assert.equal(code, 0);
    assert.deepEqual(failures(await lab.verify()), []);
  };
  const ids = async () => {
    const labels = { "dockernet.project": "dockernet", "dockernet.stack": lab.name };
    return filterByLabels(await localHostSession().containers(), labels).map(({ id }) => id);
  };
  const owner = () => ({ checkout: PROJECT, backendUrl: lab.env.PULUMI_BACKEND_URL ?? "" });
  const lock = (content: string) => {
    const folder = locksFolder(backend, lab.name);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "test.json"), content);
  };
  const lockOf = (pid: number, host = hostname()) =>
    lock(JSON.stringify({ pid, username: "somebody", hostname: host, timestamp: new Date() }));
  const locks = () =>
    readdirSync(locksFolder(backend, lab.name)).filter((name) => name.endsWith(".json"));
  const until = (what: string, met: () => boolean) =>
    eventually(() => assert.ok(met(), what), 60_000, 50);
  /**
   * Copies /bin/sleep under the given program name, so that its process looks like that program.
   * Returns the path of the copy.
   */
  const waiting = (program: string) => {
    const file = join(scratch, program);
    copyFileSync("/bin/sleep", file);
    return file;
  };

  before(async () => {
    lab = await makeEnvironment({ labs: ["isolation", "ports"] });
    await lab.stack.up();
    backend = backendFolder(lab.env.PULUMI_BACKEND_URL ?? "") ?? assert.fail("no backend");
    state = join(stacksFolder(backend), `${lab.name}.json`);
    scratch = scratchFolder();
  });
  after(async () => {
    for (const child of stand) child.kill("SIGKILL");
    await lab.remove();
  });

  it("refuses to remove a lock that a running process or another machine holds", async () => {
    const live = spawn(waiting("pulumi"), ["600"]);
    stand.push(live);
    lockOf(live.pid ?? 0);
    const refused = await recover("--yes");
    assert.equal(refused.code, 2);
    assert.match(refused.stderr, new RegExp(` ${live.pid} \\(.*pulumi 600\\).* \\d+ s `));
    live.kill("SIGKILL");

    lockOf(4711, "elsewhere");
    const away = await recover("--yes");
    assert.equal(away.code, 2);
    assert.match(away.stderr, /locked \d+ s .* 4711 .*somebody .* elsewhere/);
    assert.deepEqual(locks(), ["test.json"]);
    rmSync(join(locksFolder(backend, lab.name), "test.json"));
  });

  it("after a SIGKILL during `up`, kills only that update's orphaned processes and creates no duplicate objects", async () => {
    const objects = await lab.objects();
    // Start three decoy plugin processes that must survive: one has a live parent (this test), one
    // uses another backend, and one runs in another folder.
    const helper = waiting("pulumi-resource-stand");
    const env = { ...process.env, ...lab.env };
    const beside = spawn(helper, ["600"], { cwd: PROJECT, env });
    const foreign = spawn(helper, ["600"], {
      cwd: PROJECT,
      detached: true,
      env: { ...env, PULUMI_BACKEND_URL: "file:///nowhere" },
    });
    const elsewhere = spawn(helper, ["600"], { cwd: scratch, detached: true, env });
    stand.push(beside, foreign, elsewhere);

    await run("docker", ["rm", "--force", ...(await ids())]);
    const up = spawn(
      "pulumi",
      ["up", "--yes", "--skip-preview", "--refresh", "--stack", lab.name],
      {
        cwd: PROJECT,
        env,
      },
    );
    up.stdout.resume();
    const isCreating = () => readFileSync(state, "utf8").includes('"type":"creating"');
    await until("a creation is in the state", isCreating);
    const { pid } = JSON.parse(
      readFileSync(join(locksFolder(backend, lab.name), locks()[0] ?? ""), "utf8"),
    );
    // Kill Pulumi between two writes of the state. A kill during a write damages the state, and
    // other tests cover that case.
    await eventually(
      async () => {
        process.kill(pid, "SIGSTOP");
        await setTimeout(200);
        const isBetweenWrites = inspectStateFile(backend, lab.name).kind === "good" && isCreating();
        process.kill(pid, isBetweenWrites ? "SIGKILL" : "SIGCONT");
        assert.ok(isBetweenWrites);
      },
      60_000,
      10,
    );
    await until("orphans are found", () => orphans(processes(), owner()).length > 0);

    const plan = await recover("--dry-run");
    assert.equal(plan.code, 1);
    assert.match(plan.stdout, /orphaned processes of an interrupted run: .*pulumi-language-nodejs/);
    assert.match(plan.stdout, /stale lock of process \d+ \(exited\)/);
    assert.match(plan.stdout, /a run was interrupted while creating/);

    await green(await recover("--yes"));
    assert.deepEqual(await lab.objects(), objects);
    assert.deepEqual(orphans(processes(), owner()), []);
    assert.deepEqual(locks(), []);
    for (const { exitCode, signalCode } of [beside, foreign, elsewhere]) {
      assert.deepEqual([exitCode, signalCode], [null, null], "another's process was ended");
    }
  });

  for (const [lacking, steps] of [
    ["web-ready", ["checks", "unseen-changes"]],
    ["web", ["unrecorded", "checks", "unseen-changes"]],
  ] as const) {
    it(`completes the Pulumi state when a provider died before ${lacking} was recorded, although all checks pass`, async () => {
      const { resources = [] } = parseExport(await lab.stack.exportStack()) ?? {};
      const { urn } =
        resources.find((each) => each.custom && nameOf(each) === lacking) ?? assert.fail();
      const forget = ["state", "delete", urn, "--target-dependents", "--yes", "--stack", lab.name];
      await run("pulumi", forget, { cwd: PROJECT, env: lab.env });
      const plan = JSON.parse((await recover("--json")).stdout);
      assert.deepEqual(
        plan.steps.map(({ id }: { id: string }) => id),
        steps,
      );
      await green(await recover("--yes"));
      await unchanged(lab);
    });
  }

  it("does not plan to remove an unrecorded network when the recorded outputs have an unknown format", async () => {
    const whole = await lab.stack.exportStack();
    const altered = structuredClone(whole);
    const record = altered.deployment.resources.find(
      ({ type }: { type: string }) => type === RECORD_TYPE,
    );
    record.outputs = { format: "unknown" };
    const unrecorded = uniqueName("unrecorded");
    const labels = [
      "--label",
      "dockernet.project=dockernet",
      "--label",
      `dockernet.stack=${lab.name}`,
    ];
    await run("docker", ["network", "create", ...labels, unrecorded]);
    try {
      await lab.stack.importStack(altered);
      const plan = JSON.parse((await recover("--json")).stdout);
      assert.deepEqual(
        plan.steps.map(({ id }: { id: string }) => id),
        ["checks", "unseen-changes"],
      );
    } finally {
      await run("docker", ["network", "rm", unrecorded]);
      await lab.stack.importStack(whole);
    }
  });

  it("reports and then repairs a truncated state file and an empty lock file", async () => {
    const before = await ids();
    writeFileSync(state, readFileSync(state, "utf8").slice(0, 700));
    const verified = await labCommand(lab, "verify");
    assert.equal(verified.code, 2);
    assert.match(verified.stderr, /truncated .*700 .*npx lab recover/);
    for (const command of ["preview", "cancel"]) {
      const pulumi = run("sh", [NPX_PULUMI, command, "--stack", lab.name], {
        cwd: PROJECT,
        env: lab.env,
      });
      await assert.rejects(pulumi, /truncated .*700 .*npx lab recover/);
    }

    lock("");
    const plan = await recover("--dry-run");
    assert.match(plan.stdout, /unreadable lock, \d+ s old/);
    assert.match(plan.stdout, /truncated.* copy .* \d\d resources/);

    await green(await recover("--yes"));
    assert.deepEqual(await ids(), before);
    assert.deepEqual(locks(), []);
    const kept = readdirSync(stacksFolder(backend)).filter((name) =>
      name.startsWith(`${lab.name}.json.damaged-`),
    );
    assert.equal(kept.length, 1);
  });

  it("keeps the state and the containers when a killed update left an empty .attrs file", async () => {
    const before = await ids();
    writeFileSync(`${state}.attrs`, "");
    await assert.rejects(lab.stack.preview(), /EOF|which is empty/);
    await green(await recover("--yes"));
    assert.deepEqual(await ids(), before);
  });

  it("restores a missing state file from the copy that records the running objects, and creates no duplicates", async () => {
    const before = await ids();
    renameSync(state, join(scratch, "state.json"));
    const { code, stderr } = await labCommand(lab, "verify");
    assert.equal(code, 2);
    assert.match(stderr, /no state .* \d+ containers .*npx lab recover/);
    await green(await recover("--yes"));
    assert.deepEqual(await ids(), before);
  });

  describe("when the engine is not the one that the environment was deployed on", () => {
    const refusal = /engine .* unix:.* engine .* unix:/;
    const own = { PATH: process.env.PATH, DOCKER_HOST: process.env.DOCKER_HOST ?? DEFAULT_ENGINE };
    const leave = () => Object.assign(process.env, own);
    /**
     * Puts a docker wrapper on PATH that reports a different id for the network `none`, so that the
     * engine looks like another engine.
     */
    const enter = () => {
      const bin = join(scratch, "bin");
      mkdirSync(bin, { recursive: true });
      const shim = join(bin, "docker");
      const other = `[ "$*" = "network inspect --format {{.Id}} none" ] && echo ${"0f".repeat(32)} && exit`;
      writeFileSync(
        shim,
        `#!/bin/sh\n${other}\nexec ${which("docker", (folder) => folder === bin)} "$@"\n`,
        {
          mode: 0o755,
        },
      );
      process.env.PATH = [bin, own.PATH].join(delimiter);
    };
    beforeEach(leave);
    afterEach(leave);

    it("refuses `npx pulumi up`, `refresh` and `destroy` and the `lab` commands, and leaves the state unchanged", async () => {
      const before = readFileSync(state);
      enter();
      for (const args of [["up", "--refresh"], ["refresh"], ["destroy"]]) {
        await assert.rejects(
          run("sh", [NPX_PULUMI, ...args, "--yes", "-s", lab.name], { env: lab.env }),
          refusal,
        );
      }
      for (const args of [["verify"], ["inspect"], ["recover", "--yes"]]) {
        const { code, stderr } = await labCommand(lab, args[0] ?? "", ...args.slice(1));
        assert.equal(code, 2);
        assert.match(stderr, refusal);
      }
      assert.deepEqual(readFileSync(state), before);
    });

    it("refuses a plain `pulumi up` for a different engine at a new DOCKER_HOST, but accepts the original engine at that address", async () => {
      const before = await ids();
      process.env.DOCKER_HOST = own.DOCKER_HOST.replace("unix:///", "unix:///./");
      enter();
      await assert.rejects(lab.stack.up(), refusal);
      process.env.PATH = own.PATH;
      await lab.stack.up();
      assert.deepEqual(await ids(), before);
    });

    it("moves the environment to the other engine and back with --move", async () => {
      enter();
      await green(await recover("--yes", "--move"));
      leave();
      assert.match((await labCommand(lab, "verify")).stderr, refusal);
      await green(await recover("--yes", "--move"));
    });
  });

  it("refuses an empty state file that has no good copy, and advises `lab sweep`", async () => {
    const good = readFileSync(state);
    const copies = join(backend, "..", "copies");
    const pulumi = join(backend, ".pulumi");
    const hidden = [copies, join(pulumi, "history"), join(pulumi, "backups"), `${state}.bak`];
    hidden.forEach((path, index) => {
      renameSync(path, join(scratch, String(index)));
    });
    try {
      writeFileSync(state, "");
      const { code, stderr } = await recover("--yes");
      assert.equal(code, 2);
      assert.match(stderr, /empty.* no good copy .*npx lab sweep \S+ --yes/);
    } finally {
      hidden.forEach((path, index) => {
        renameSync(join(scratch, String(index)), path);
      });
      writeFileSync(state, good);
    }
  });
});
