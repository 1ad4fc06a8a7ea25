import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { run } from "../../../components/internal/util/run.ts";
import { nameIn } from "../../../components/internal/util/urn.ts";
import type { VmProject } from "../vms/project.ts";
import { type Change, type OnChange, proxyProviders } from "./providerProxy.ts";

export const WAYS = ["Ctrl-C twice", "SIGKILL"] as const;
export type Way = (typeof WAYS)[number];

/** The steps of the workstation that pull an image, run a container, or change a container. */
const LOCAL_CHANGE = /-(pull|trial|probe|reconnect|restart)$/;

/** The steps that only read a host or wait, and the deletions that leave their object in place. */
const NO_CHANGE = /-role-of-|-mtu-\d|^delete .*-(token$|image-)/;

function stepOf({ method, urn }: Change): string {
  const verb = method.toLowerCase();
  const name = nameIn(urn);
  // A stack's first release creates the step of a trial, and each later release updates that step.
  const runsTrial = name.includes("-start-trial-") && verb !== "delete";
  return `${runsTrial ? "run" : verb} ${name}`;
}

/** An unknown step of a host counts. The VMs themselves are the cloud's business. */
function changesHost(change: Change): boolean {
  const { urn } = change;
  if (NO_CHANGE.test(stepOf(change))) return false;
  if (urn.includes("command:local:Command::")) return LOCAL_CHANGE.test(urn);
  return !/Container::vm-\w+$/.test(urn);
}

function startUpdate({ folder, env }: VmProject, proxyFolder: string) {
  const PATH = `${proxyFolder}:${env.PATH}`;
  const options = { cwd: folder, env: { ...process.env, ...env, PATH }, detached: true };
  const child = spawn("pulumi", ["up", "--yes", "--skip-preview"], options);
  const update = {
    printed: "",
    exited: once(child, "exit"),
    /** Signals the process group, as a terminal does. The providers have groups of their own. */
    signal: (name: NodeJS.Signals) => process.kill(-Number(child.pid), name),
    hasEnded: () => child.exitCode !== null || child.signalCode !== null,
  };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (part) => {
      update.printed += part;
    });
  }
  return update;
}

/** Runs an update, and returns its steps that change a host, such as `create etcd-e2@e2`. */
export async function stepsOfUpdate(project: VmProject): Promise<string[]> {
  const steps = new Set<string>();
  const proxy = await proxyProviders(async (change) => {
    if (changesHost(change)) steps.add(stepOf(change));
    return undefined;
  });
  const update = startUpdate(project, proxy.folder);
  const [code] = await update.exited.finally(proxy.close);
  assert.equal(code, 0, update.printed);
  return [...steps].sort();
}

/**
 * Runs an update, and interrupts it as soon as `step` is sure to finish on its host: when the
 * step's script has begun there, or else when the provider has answered.
 */
export async function interruptAt(project: VmProject, step: string, way: Way): Promise<void> {
  let isReached = false;
  const interrupt = async (): Promise<void> => {
    if (isReached || update.hasEnded()) return;
    isReached = true;
    update.signal(way === "SIGKILL" ? "SIGKILL" : "SIGINT");
    await until(() => update.hasEnded() || update.printed.includes("^C received"));
    if (!update.hasEnded()) update.signal("SIGINT");
  };
  const onChange: OnChange = async (change) => {
    if (stepOf(change) !== step) return undefined;
    const folders = await runFoldersOf(project);
    const hasBegun = () => locksIn(folders).some((lock) => lock.includes(`-${change.stepId}-`));
    void until(() => update.hasEnded() || hasBegun()).then(interrupt);
    return interrupt;
  };
  const proxy = await proxyProviders(onChange);
  const update = startUpdate(project, proxy.folder);
  await update.exited.finally(proxy.close);
  assert.ok(isReached, `the update has ended without the step ${step}:\n${update.printed}`);
}

/** Waits until no script runs on any host. */
export async function scriptsEnded(project: VmProject): Promise<void> {
  const folders = await runFoldersOf(project);
  await until(() => locksIn(folders).length === 0);
}

async function until(isMet: () => boolean): Promise<void> {
  while (!isMet()) await setTimeout(20);
}

/** Returns the folder /run of each running VM, as this machine sees that folder. */
async function runFoldersOf(project: VmProject): Promise<string[]> {
  const ids = await run("docker", ["ps", "--quiet", "--filter", `name=${project.lan}-`]);
  const format = ["--format", "/proc/{{.State.Pid}}/root/run"];
  // A VM may be deleted meanwhile.
  const printed = await run("docker", ["inspect", ...format, ...ids.split("\n")]).catch(
    ({ stdout }) => String(stdout),
  );
  return printed.split("\n").filter(Boolean);
}

/** A script holds its lock file while the script runs (lock.sh). */
const locksIn = (folders: readonly string[]): string[] =>
  folders.flatMap((folder) => {
    try {
      return readdirSync(folder).filter((name) => /^dockernet-[0-9a-f]{16}-\d+\.lock$/.test(name));
    } catch {
      return [];
    }
  });
