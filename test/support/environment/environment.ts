import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
import { run } from "../../../components/lib/util/run.ts";
import { explain } from "../../../lab/commands/explain/explain.ts";
import type { Explanation } from "../../../lab/commands/explain/format.ts";
import { labelFilters, labelled } from "../../../lab/hosts/labels.ts";
import { here } from "../../../lab/hosts/sessions.ts";
import { readOutputs } from "../../../lab/operate/state/outputs.ts";
import { type CheckResult, verify } from "../../../lab/verify/checks/verify.ts";
import type { Outputs } from "../../../lab/verify/declared/outputs.ts";
import { contextOf, type EnvironmentContext } from "../../../lab/verify/findings/context.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { eventually } from "../assertions.ts";
import { shared } from "../shared.ts";
import { type TestStack, testStack } from "../stacks/stack.ts";
import { uniqueName } from "../workshop.ts";

/**
 * An environment of this project on the real engine, with its own name and its state in a temporary
 * folder.
 */
export interface Environment {
  readonly name: string;
  readonly stack: TestStack;
  /** Environment variables with which a `pulumi` command finds its state. */
  readonly env: Readonly<Record<string, string>>;
  /** Writes its settings file, with the given keys and values. */
  readonly settle: (settings: Readonly<Record<string, unknown>>) => void;
  /** Runs the checks of the last `up` from outside, like `lab verify`. */
  readonly verify: () => Promise<CheckResult[]>;
  /** The outputs of the last `up`, as the lab command reads them. */
  readonly outputs: () => Promise<Outputs>;
  /** Names of this environment's containers, networks and volumes on the engine. */
  readonly objects: () => Promise<string[]>;
  /** Destroys it, whatever its state, and fails if anything is left. */
  readonly remove: () => Promise<void>;
  /** Removes its settings and state alone, for one whose hosts are gone. */
  readonly forget: () => void;
}

/** Creates an environment with these settings, without an `up`. Its name begins with `prefix`. */
export async function makeEnvironment(
  settings: Readonly<Record<string, unknown>> = {},
  prefix = "test",
): Promise<Environment> {
  const name = uniqueName(prefix);
  const scratch = mkdtempSync(join(tmpdir(), "dockernet-state-"));
  // A backend at the same path as a checkout's, so that copies of its states are kept.
  const backend = join(scratch, ".dockernet", "state");
  mkdirSync(backend, { recursive: true });
  const envVars = {
    PULUMI_BACKEND_URL: `file://${backend}`,
    PULUMI_CONFIG_PASSPHRASE: "a passphrase of the tests",
  };
  const file = join(PROJECT, "stacks", `Pulumi.${name}.yaml`);
  const settle: Environment["settle"] = (all) => {
    const keyed = Object.entries(all).map(([key, value]) => [`dockernet:${key}`, value]);
    writeFileSync(file, JSON.stringify({ config: Object.fromEntries(keyed) }));
  };
  settle(settings);
  const stack = testStack(
    await LocalWorkspace.createStack({ stackName: name, workDir: PROJECT }, { envVars }),
  );

  const objects = () => listObjects(name);
  const forget = () => {
    rmSync(file, { force: true });
    rmSync(scratch, { recursive: true });
  };
  return {
    name,
    forget,
    stack,
    env: envVars,
    objects,
    settle,
    outputs: () => readOutputs(name, envVars),
    verify: async () => verify(await readOutputs(name, envVars)),
    remove: async () => {
      try {
        await stack.destroy({ refresh: true });
        const left = await objects();
        if (left.length > 0) throw new Error(`destroy left behind: ${left.join(", ")}`);
      } finally {
        forget();
      }
    },
  };
}

/** A running environment that tests share. `fill` puts data into a new one. */
export function shareEnvironment(
  settings: Readonly<Record<string, unknown>>,
  fill?: (lab: Environment) => Promise<unknown>,
): () => Promise<Environment> {
  const make = async () => {
    const environment = await makeEnvironment(settings);
    // Not awaited here, so that one which fails to come up is still removed, after its logs are
    // saved.
    return { environment, up: environment.stack.up().then(() => fill?.(environment)) };
  };
  const current = shared(make, ({ environment }) => environment.remove());
  return async () => {
    const { environment, up } = await current();
    await up;
    return environment;
  };
}

async function listObjects(name: string): Promise<string[]> {
  const labels = { "dockernet.project": "dockernet", "dockernet.stack": name };
  const list = (kind: string) =>
    run("docker", [kind, "ls", "--format", "{{.Name}}", ...labelFilters(labels)]);
  const others = await Promise.all([list("network"), list("volume")]);
  const containers = labelled(await here().containers(), labels).map((container) => container.name);
  return [
    ...containers,
    ...others.flatMap((text) => text.split("\n").filter((each) => each !== "")),
  ].sort();
}

/** The environment as `lab` sees it now. */
export const contextIn = async ({ name, outputs }: Environment): Promise<EnvironmentContext> =>
  contextOf(name, await outputs());

/** Waits until all checks pass, for at most this time. */
export async function recovers(environment: Environment, withinMs: number): Promise<void> {
  const allPass = async () => {
    const failed = (await environment.verify()).filter(({ passed }) => !passed);
    assert.equal(failed.map(({ check, actual }) => `${check.id} (${actual})`).join("\n"), "");
  };
  await eventually(allPass, withinMs, 1_000);
}

/** The fault that an explanation shows, by its id and then words that it must name. */
export function faultIn({ faults, text }: Explanation, fault: string) {
  const [id, ...names] = fault.split(" ");
  return faults.find(
    ({ id: own, what }) =>
      own === id && text.includes(what) && names.every((name) => what.includes(name)),
  );
}

/**
 * Asserts that `lab explain` shows such a fault. With `withinMs` it asks until the hosts have
 * noticed.
 */
export async function explains(
  environment: Environment,
  object: string,
  fault: string,
  withinMs = 0,
): Promise<void> {
  const shows = async () => {
    const told = await explain(environment.name, await environment.outputs(), object);
    assert.ok(faultIn(told, fault), `no ${fault}:\n${told.text}`);
  };
  await eventually(shows, withinMs, 1_000);
}

/** Ids of the failed checks. */
export const failures = (results: readonly CheckResult[]): string[] =>
  results.filter(({ passed }) => !passed).map(({ check }) => check.id);
