import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import fc from "fast-check";
import { DRILLS } from "../../../lab/drills/catalogue.ts";
import { changeOf, start } from "../../../lab/drills/drill.ts";
import { type Context, contextOf, environmentHost } from "../../../lab/findings/context.ts";
import { readJournal, runLocked } from "../../../lab/state/journal.ts";
import { run } from "../../../toolchain/run.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { sharedEnvironment } from "../../support/environment/overlay.ts";

/** What drills change on a host, of the environment $0: rules, links, addresses, routes, ARP entries, files, processes. */
const SNAPSHOT = `iptables -S; iptables -t nat -S
  look() { "$@" ip -o link | sed 's/ state [A-Z]*//; s/NO-CARRIER,//'; "$@" ip -4 -o address; "$@" ip route; "$@" ip neigh show nud permanent; }
  look
  for file in /run/netns/*"$0"* /run/docker/netns/*; do [ ! -e "$file" ] || look nsenter --net="$file"; done
  docker inspect --format '{{.State.Status}} {{.HostsPath}}' $(docker ps --quiet) | while read -r status file; do echo "$status"; cat "$file"; done
  systemctl is-active 'dockernet-etcd-*' || :`;

/** One on this host, one on a node's firewall, one on the overlay. */
const IN_GATE = ["invisible", "wall", "cut-off"];

describe("lab drill", function () {
  this.timeout(600_000);
  let lab: Environment;
  const context = async () => contextOf(lab.name, await lab.outputs());
  const snapshot = (now: Context, on?: string) =>
    environmentHost(now, on).session.run(["sh", "-c", SNAPSHOT, lab.name], 60_000);
  const named = (name: string) => DRILLS.find((each) => each.name === name) ?? assert.fail(name);

  async function says(expected: number, verb: string, ...args: string[]) {
    const { code, stdout, stderr } = await labCommand(lab, verb, ...args, "--json");
    assert.equal(code, expected, stdout + stderr);
    return stdout && JSON.parse(stdout);
  }

  before(async () => {
    lab = await sharedEnvironment();
  });
  afterEach(() => readJournal(lab.name) && says(0, "drill", "--stop"));

  for (const drill of DRILLS) {
    const tier = IN_GATE.includes(drill.name) ? "" : " @full";
    it(`${drill.name}: is undone exactly, and a learner mends it with verify and explain alone${tier}`, async () => {
      const now = await context();
      const { on, apply, undo } = await changeOf(now, drill);
      const whole = await snapshot(now, on);
      const script = `(${undo}\n); (${apply}\n); (${undo}\n); (${undo}\n)`;
      await runLocked(environmentHost(now, on).session, script);
      assert.equal(await snapshot(now, on), whole);

      await says(0, "drill", "--start", drill.name);
      const results: { id: string; passed: boolean }[] = await says(1, "verify", "--only", drill.lab);
      const told = await labCommand(lab, "explain", results.find(({ passed }) => !passed)?.id ?? "", "--json");
      const faults: { id: string; fix?: string }[] = JSON.parse(told.stdout).faults;
      assert.ok(
        faults.some(({ id }) => id === drill.shows.finding),
        told.stdout,
      );
      for (const fix of new Set(faults.flatMap((each) => each.fix ?? []))) {
        const [, host, command = ""] = /^(?:on (\S+): )?(.*)$/.exec(fix) ?? [];
        await environmentHost(now, host).session.run(["sh", "-c", command], 90_000);
      }
      assert.equal((await says(0, "drill", "--check")).result, "solved");
      assert.equal(readJournal(lab.name), undefined);
    });
  }

  it("is undone by --stop wherever --start is killed @full", async () => {
    const property = fc.asyncProperty(fc.constantFrom(...DRILLS), fc.nat(60), async (drill, afterMs) => {
      const now = await context();
      const { on } = await changeOf(now, drill);
      const whole = await snapshot(now, on);
      const child = spawn(process.execPath, ["lab/lab.ts", "drill", lab.name, "--start", drill.name], {
        env: { ...process.env, ...lab.env },
      });
      const ended = once(child, "exit");
      while (!readJournal(lab.name) && child.exitCode === null) await setTimeout(5);
      await setTimeout(afterMs);
      child.kill("SIGKILL");
      await ended;
      assert.deepEqual(await says(0, "drill", "--stop"), { undone: drill.name });
      assert.equal(await snapshot(now, on), whole);
    });
    await fc.assert(property, { seed: 7, numRuns: 6, endOnFailure: true });
  });

  it("gives hints one by one, shows in the picture, and accepts no workaround and no second drill @full", async () => {
    const { hints, symptom } = named("invisible");
    await says(0, "drill", "--start", "invisible");
    await says(2, "drill", "--start", "self");
    for (const count of [1, 2]) assert.deepEqual((await says(0, "drill", "--hint")).hint, hints.slice(0, count));
    const picture = JSON.parse((await labCommand(lab, "graph", "--live", "--format", "json")).stdout);
    assert.equal(picture.nodes.find(({ id }: { id: string }) => id.endsWith("web-unpublished")).live.symptom, symptom);
    assert.equal((await says(1, "drill", "--check")).failed.length, 1);
    const workaround = (await says(0, "drill", "--solve")).fix[0].replace("DROP", "ACCEPT");
    await run("sh", ["-c", workaround.replace(" -D ", " -I ")]);
    const { result, failed } = await says(1, "drill", "--check").finally(() => run("sh", ["-c", workaround]));
    assert.deepEqual([result, failed], ["unsolved", undefined]);
  });

  it("touches no object of another owner, and no host of the user without leave", async () => {
    const now = await context();
    await assert.rejects(changeOf({ ...now, environment: "other" }, named("cut-off")), /demo .* other/);
    const nodes = now.outputs.topology.nodes.map((node) => (node.kind === "host" ? { ...node, in: undefined } : node));
    const own = contextOf(lab.name, { ...now.outputs, topology: { ...now.outputs.topology, nodes } });
    await assert.rejects(start(own, named("wall"), false), /--yes-on-my-hosts/);
  });
});
