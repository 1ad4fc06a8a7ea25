import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LocalWorkspace } from "@pulumi/pulumi/automation/index.js";
import { parse } from "yaml";
import { run } from "../../../components/internal/util/run.ts";
import { explain } from "../../../lab/commands/explain/explain.ts";
import type { Explanation } from "../../../lab/commands/explain/format.ts";
import { filterByLabels, labelFilters } from "../../../lab/hosts/labels.ts";
import { localHostSession } from "../../../lab/hosts/sessions.ts";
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
 * A test environment: a Pulumi stack of this project on the real engine, with a unique name and
 * with its state in a temporary folder.
 */
export interface Environment {
  readonly name: string;
  readonly stack: TestStack;
  /** Returns the name that the tutorial's member, network or container `base` has on own hosts. */
  readonly named: (base: string) => string;
  /** The environment variables that let a `pulumi` command find and decrypt the stack's state. */
  readonly env: Readonly<Record<string, string>>;
  /** Overwrites the environment's settings file with the given settings. */
  readonly settle: (settings: Readonly<Record<string, unknown>>) => void;
  /** Runs the checks that the last `pulumi up` declared, as `lab verify` does. */
  readonly verify: () => Promise<CheckResult[]>;
  /** Reads the stack outputs of the last `pulumi up`, as the `lab` command does. */
  readonly outputs: () => Promise<Outputs>;
  /** Returns the names of the environment's containers, networks and volumes on the engine. */
  readonly objects: () => Promise<string[]>;
  /** Destroys the environment even if it is broken, and fails if any Docker object is left. */
  readonly remove: () => Promise<void>;
  /** Deletes only the settings file and the Pulumi state, for use when the hosts are gone. */
  readonly forget: () => void;
}

/**
 * Creates an environment with the given settings, but does not run `pulumi up`. The environment's
 * name starts with `prefix`.
 */
export async function makeEnvironment(
  settings: Readonly<Record<string, unknown>> = {},
  prefix = "test",
): Promise<Environment> {
  const name = uniqueName(prefix);
  const scratch = mkdtempSync(join(tmpdir(), "dockernet-state-"));
  // Name the backend folder .dockernet/state, as in a checkout, because backup copies of a Pulumi
  // state are kept only for a backend at that path.
  const backend = join(scratch, ".dockernet", "state");
  mkdirSync(backend, { recursive: true });
  const envVars = {
    PULUMI_BACKEND_URL: `file://${backend}`,
    PULUMI_CONFIG_PASSPHRASE: "a passphrase of the tests",
  };
  const file = join(PROJECT, "stacks", `Pulumi.${name}.yaml`);
  // Keep the passphrase's salt when the settings change, as a user does. With a new salt, Pulumi
  // would spend a second on deriving a further key.
  let encryptionsalt: string | undefined;
  const settle: Environment["settle"] = (all) => {
    const keyed = Object.entries(all).map(([key, value]) => [`dockernet:${key}`, value]);
    writeFileSync(file, JSON.stringify({ encryptionsalt, config: Object.fromEntries(keyed) }));
  };
  settle(settings);
  const stack = testStack(
    await LocalWorkspace.createStack({ stackName: name, workDir: PROJECT }, { envVars }),
  );
  encryptionsalt = parse(readFileSync(file, "utf8")).encryptionsalt;

  const objects = () => listObjects(name);
  const forget = () => {
    rmSync(file, { force: true });
    rmSync(scratch, { recursive: true });
  };
  return {
    name,
    named: (base) => `dockernet-${name}-${base}`,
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

/**
 * Returns a getter for a deployed environment that several tests share. `fill` writes test data
 * into the environment each time the environment is created.
 */
export function shareEnvironment(
  settings: Readonly<Record<string, unknown>>,
  fill?: (lab: Environment) => Promise<unknown>,
): () => Promise<Environment> {
  const make = async () => {
    const environment = await makeEnvironment(settings);
    // Do not await `pulumi up` here. An environment whose update fails must still be returned, so
    // that the environment is removed after its logs are saved.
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
  const containers = filterByLabels(await localHostSession().containers(), labels).map(
    (container) => container.name,
  );
  return [
    ...containers,
    ...others.flatMap((text) => text.split("\n").filter((each) => each !== "")),
  ].sort();
}

/** Returns the context that the `lab` command would build from the current stack outputs. */
export const contextIn = async ({ name, outputs }: Environment): Promise<EnvironmentContext> =>
  contextOf(name, await outputs());

/** Waits until all checks of the environment pass, and fails after `withinMs`. */
export async function recovers(environment: Environment, withinMs: number): Promise<void> {
  const allPass = async () => {
    const failed = (await environment.verify()).filter(({ passed }) => !passed);
    assert.equal(failed.map(({ check, actual }) => `${check.id} (${actual})`).join("\n"), "");
  };
  await eventually(allPass, withinMs, 1_000);
}

/**
 * Finds a fault in the result of `lab explain`. `fault` is the finding's id followed by words that
 * the finding's text must contain, separated by spaces.
 */
export function faultIn({ faults, text }: Explanation, fault: string) {
  const [id, ...names] = fault.split(" ");
  return faults.find(
    ({ id: own, what }) =>
      own === id && text.includes(what) && names.every((name) => what.includes(name)),
  );
}

/**
 * Asserts that `lab explain` reports `fault` (see {@link faultIn}) for an object. Retries for up to
 * `withinMs`, because the hosts may need time to notice the fault.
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

/** Returns the ids of the checks that failed. */
export const failures = (results: readonly CheckResult[]): string[] =>
  results.filter(({ passed }) => !passed).map(({ check }) => check.id);
