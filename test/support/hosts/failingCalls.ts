import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { gunzipSync } from "node:zlib";
import { onMachine } from "../../../components/host/machines/knock.ts";
import { machineOf } from "../../../components/host/machines/recorded.ts";
import { readFacts } from "../../../components/internal/shell/facts.ts";
import {
  LOCAL_SHELL,
  runScript,
  type ScriptShell,
} from "../../../components/internal/shell/hostShell.ts";
import { assignments, readScript } from "../../../components/internal/shell/scriptText.ts";
import { inPlain } from "../../../components/internal/state/fromExport.ts";
import { StepIdRecord } from "../../../components/internal/state/records/script.ts";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import { PROBE_MARK } from "../../../components/internal/state/scriptRun.ts";
import { quote } from "../../../components/internal/util/quote.ts";
import { nameIn } from "../../../components/internal/util/urn.ts";
import type { TestStack } from "../stacks/stack.ts";

// A failed command is not a "no". This file runs the scripts of a healthy stack on their hosts, and
// lets each program call fail in turn. A run must end in an error or in the healthy result. It must
// not report drift, and must not restart, delete or change anything.

export type Verb = "holds" | "update";

const FUNCTIONS = readScript(new URL("failingCalls.sh", import.meta.url));

/** Matches the drift that a failure itself proves: etcd cannot use a disk that cannot be read. */
const FAILURE_IS_FINDING = /its data in \S+ cannot be read/;

/** Matches the calls that only unpack a script's code. */
const UNPACKS = /^(base64|gzip)\./;

interface Run {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /** The program calls of the run, by ids such as `grep.3`. */
  readonly calls: ReadonlyMap<string, string>;
  /** What was on the host after the run. */
  readonly host: readonly string[];
}

function codeIn(script: string): string {
  const [, packed] = /'([\w+/=]+)' \| base64 -d \| gzip -d/.exec(script) ?? [];
  return packed ? String(gunzipSync(Buffer.from(packed, "base64"))) : script;
}

/** Returns the `HostScript` resources of a stack that can run the verb. */
async function recordedScripts(stack: TestStack, verb: Verb): Promise<StoredResource[]> {
  const { deployment } = await stack.exportStack();
  const resources: StoredResource[] = deployment.resources.map(inPlain);
  return resources
    .filter((resource) => StepIdRecord.read(resource) !== undefined)
    .filter(
      ({ outputs }) => verb === "update" || /^holds\(\)/m.test(codeIn(String(outputs?.stdin))),
    );
}

/**
 * Asserts that every script whose resource name matches one of the patterns survives the failure of
 * each of its calls. Every pattern must match a script. The environment variable CASE selects the
 * calls whose description matches.
 */
export async function assertSurvivesFailingCalls(
  stack: TestStack,
  verb: Verb,
  names: readonly RegExp[],
): Promise<void> {
  const scripts = await recordedScripts(stack, verb);
  const problems: string[] = [];
  for (const name of names) {
    const named = scripts.filter(({ urn }) => name.test(nameIn(urn)));
    assert.notEqual(named.length, 0, `${name} is none of ${scripts.map(({ urn }) => nameIn(urn))}`);
    for (const script of named) problems.push(...(await failEachCall(script, verb)));
  }
  assert.deepEqual(problems, []);
}

/** Returns a line for each call whose failure has led to a wrong result. */
function failEachCall(script: StoredResource, verb: Verb): Promise<string[]> {
  const machine = machineOf(script);
  const failIn = (shell: ScriptShell) => failEachCallIn(shell, script, verb);
  return machine ? onMachine(machine, failIn) : failIn(LOCAL_SHELL);
}

async function failEachCallIn(shell: ScriptShell, script: StoredResource, verb: Verb) {
  const variables = assignments({ TRIAL: `/tmp/dockernet-failing-${randomUUID()}` });
  const call = async (line: string) =>
    String((await runScript(shell, `${variables}\n${FUNCTIONS}\n${line}`)).bytes);
  const run = async (failingCall = "") => readRun(await call(`run_verb ${verb} ${failingCall}`));
  const subject = `${nameIn(script.urn)} ${verb}`;
  const problems: string[] = [];

  const text = textOf(script, verb);
  await call(`set_up ${quote(text)} ${quote(codeIn(text))}`);
  try {
    const healthy = await run();
    assert.deepEqual([healthy.code, driftIn(healthy)], [0, undefined], healthy.stderr);
    const ownCalls = [...healthy.calls.keys()].filter((id) => !UNPACKS.test(id));
    assert.ok(ownCalls.length > 1, `${subject} has not called the shims`);
    let before = healthy;
    for (const [id, commandLine] of healthy.calls) {
      const title = `${subject}, ${id} (${commandLine})`;
      if (!new RegExp(process.env.CASE ?? "").test(title)) continue;
      const failed = await run(id);
      const problem = problemOf(failed, { ...healthy, host: before.host });
      if (!problem) continue;
      problems.push(`${title}: ${problem}`);
      before = await run();
    }
    const problemAfterwards = problemOf(await run(), { ...healthy, host: before.host }, "healthy");
    if (problemAfterwards) problems.push(`${subject}, afterwards: ${problemAfterwards}`);
    console.log(`      ${subject}: ${healthy.calls.size} calls`);
  } finally {
    await call("tear_down");
  }
  return problems;
}

/** Pulumi passes the last output to a probe, and to an update only on request. */
function textOf({ outputs = {} }: StoredResource, verb: Verb): string {
  const getsOutput = verb === "holds" || outputs.addPreviousOutputInEnv;
  const PULUMI_COMMAND_STDOUT = getsOutput ? String(outputs.stdout) : "";
  return `${assignments({ PULUMI_COMMAND_STDOUT })}\n${outputs.stdin}`;
}

function readRun(printed: string): Run {
  const facts = readFacts(printed);
  const calls = readFacts(facts.all("call").join("\n"));
  const ids = facts.all("call").map((line) => line.replace(/ .*/, ""));
  return {
    code: Number(facts.get("code")),
    stdout: facts.all("out").join("\n"),
    stderr: facts.all("err").join("\n"),
    calls: new Map(ids.map((id) => [id, calls.get(id) ?? ""])),
    host: facts.all("host"),
  };
}

const driftIn = ({ stderr }: Run): string | undefined =>
  stderr.split("\n").find((line) => line.startsWith(PROBE_MARK));

/** The exit codes of `timeout` if the script has not ended by itself. */
const TIMED_OUT = [124, 137];

function problemOf(run: Run, healthy: Run, mustBe?: "healthy"): string | undefined {
  const drift = driftIn(run);
  if (drift && (mustBe || !FAILURE_IS_FINDING.test(drift))) return `reported ${drift}`;
  const missing = healthy.host.filter((line) => !run.host.includes(line));
  if (missing.length > 0) return `changed ${missing.slice(0, 3).join("; ")}`;
  if (TIMED_OUT.includes(run.code)) return "did not end";
  if (run.code !== 0) return mustBe && `failed with ${run.stderr}`;
  if (!drift && run.stdout !== healthy.stdout) return `printed ${run.stdout.slice(0, 200)}`;
  return undefined;
}
