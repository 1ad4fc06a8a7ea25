import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { explain } from "../../../lab/commands/explain/explain.ts";
import type { Explanation } from "../../../lab/commands/explain/format.ts";
import { readJournal, runLocked } from "../../../lab/operate/state/journal.ts";
import type { Drill } from "../../../lab/teach/drills/catalogue.ts";
import {
  faultScriptsOf,
  injectDrillFault,
  runAndListFailedChecks,
} from "../../../lab/teach/drills/drill.ts";
import { type EnvironmentContext, environmentHost } from "../../../lab/verify/findings/context.ts";
import { contextIn, type Environment } from "./environment.ts";
import { labCommand } from "./labCommand.ts";

/** Returns true for the drill that the gate tests, which breaks the overlay network. */
export const isInGate = ({ name }: Drill): boolean => name === "cut-off";

/**
 * A script that prints everything that a drill may change on a host: firewall rules, interfaces,
 * addresses, routes, ARP entries, hosts files, and the status of containers and etcd. `$0` is the
 * environment's name.
 */
const SNAPSHOT = `iptables -S; iptables -t nat -S
  look() { "$@" ip -o link | sed 's/ state [A-Z]*//; s/NO-CARRIER,//'; "$@" ip -4 -o address; "$@" ip route; "$@" ip neigh show nud permanent; }
  look
  for file in /run/netns/*"$0"* /run/docker/netns/*; do [ ! -e "$file" ] || look nsenter --net="$file"; done
  docker inspect --format '{{.State.Status}} {{.HostsPath}}' $(docker ps --quiet) | while read -r status file; do echo "$status"; cat "$file"; done
  systemctl is-active 'dockernet-etcd-*' || :`;

export const snapshot = (context: EnvironmentContext, on?: string): Promise<string> =>
  environmentHost(context, on).session.run(["sh", "-c", SNAPSHOT, context.environment], 60_000);

/** Runs a `lab` subcommand with `--json`, asserts the exit code, and returns the parsed output. */
export async function labJson(lab: Environment, expected: number, verb: string, ...args: string[]) {
  const { code, stdout, stderr } = await labCommand(lab, verb, ...args, "--json");
  assert.equal(code, expected, stdout + stderr);
  return stdout && JSON.parse(stdout);
}

/** Stops the running drill, if a failed test has left a drill running. */
export const stopDrill = (lab: Environment) =>
  readJournal(lab.name) && labJson(lab, 0, "drill", "--stop");

/**
 * A function that starts a drill, and returns the explanation of the first failing check in the
 * drill's lab.
 */
type Diagnosis = (lab: Environment, drill: Drill) => Promise<Explanation>;

export const byCommands: Diagnosis = async (lab, drill) => {
  const { next } = await labJson(lab, 0, "drill", "--start", drill.name);
  for (const option of ["--hint", "--check", "--stop"]) assert.ok(next.includes(option), next);
  const results: { id: string; passed: boolean }[] = await labJson(
    lab,
    1,
    "verify",
    "--only",
    drill.lab,
  );
  const { id } = results.find(({ passed }) => !passed) ?? assert.fail("no check fails");
  return JSON.parse((await labCommand(lab, "explain", id, "--json")).stdout);
};

/**
 * Starts and diagnoses a drill by calling the functions behind the `lab` commands directly. The
 * commands treat all drills alike, so only the gate's drill is tested through the commands.
 */
export const inProcess: Diagnosis = async (lab, drill) => {
  const context = await contextIn(lab);
  await injectDrillFault(context, drill, false);
  const { check } =
    (await runAndListFailedChecks(context, drill.lab))[0] ?? assert.fail("no check fails");
  return explain(lab.name, context.outputs, check.id);
};

/** Defines a suite with one test per drill. */
export function describeDrills(
  title: string,
  sharedEnvironment: () => Promise<Environment>,
  drills: readonly Drill[],
  diagnose: Diagnosis,
): void {
  describe(title, function () {
    this.timeout(600_000);
    let lab: Environment;
    beforeEach(async () => {
      lab = await sharedEnvironment();
    });
    afterEach(() => stopDrill(lab));

    for (const drill of drills) {
      it(`${drill.name}: undoing the fault restores the host exactly, and the fixes from lab explain solve the drill`, async () => {
        const now = await contextIn(lab);
        const { on, apply, undo } = await faultScriptsOf(now, drill);
        const whole = await snapshot(now, on);
        const script = `(${undo}\n); (${apply}\n); (${undo}\n); (${undo}\n)`;
        await runLocked(environmentHost(now, on).session, script);
        assert.equal(await snapshot(now, on), whole);

        const { faults, text } = await diagnose(lab, drill);
        assert.ok(
          faults.some(({ id }) => id === drill.shows.finding),
          text,
        );
        for (const fix of new Set(faults.flatMap((each) => each.fix ?? []))) {
          const [, host, command = ""] = /^(?:on (\S+): )?(.*)$/.exec(fix) ?? [];
          await environmentHost(now, host).session.run(["sh", "-c", command], 90_000);
        }
        assert.equal((await labJson(lab, 0, "drill", "--check")).result, "solved");
        assert.equal(readJournal(lab.name), undefined);
      });
    }
  });
}

/**
 * Starts a drill and asserts that `command` undoes the drill's fault. If `earlier` is given, that
 * command runs first and must leave the fault in place.
 */
export async function undoesDrill(
  lab: Environment,
  command: string,
  earlier?: string,
): Promise<void> {
  const npx = (line: string) =>
    run("sh", ["-c", `node_modules/.bin/${line} ${lab.name}`], { env: lab.env });
  const isBroken = async () =>
    (await run("iptables", ["-S", "OUTPUT"])).includes("-p icmp -j DROP");
  await labJson(lab, 0, "drill", "--start", "invisible");
  if (earlier) await npx(earlier);
  assert.ok(await isBroken());
  await npx(command);
  assert.deepEqual([await isBroken(), readJournal(lab.name)], [false, undefined], command);
}
