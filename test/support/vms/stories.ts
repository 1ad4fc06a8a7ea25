import assert from "node:assert/strict";
import { eventually, naming } from "../assertions.ts";
import { assertSameData } from "../etcd/sameData.ts";
import { etcdctl } from "../hosts/freshPair.ts";
import { ETCD_VMS, type IdKind, SWARM_VMS, type VmProject } from "./project.ts";

export interface Replacement {
  readonly vm: string;
  readonly order: "old first" | "new first";
  readonly former: "alive" | "dead";
  readonly id?: IdKind;
}

export const titleOf = ({ vm, order, former, id = "unique" }: Replacement) =>
  `${vm} is replaced ${order}, ${former}, with a ${id} id`;

/**
 * Returns every way to replace each of the VMs. The VMs and the kinds of ids take turns. A cloud
 * can reuse an id only after it has deleted the old VM.
 */
export function replacementsOf(vms: readonly string[]): Replacement[] {
  const inTurns = (order: Replacement["order"], ids: readonly IdKind[]) =>
    (["alive", "dead"] as const).flatMap((former) =>
      vms.map((vm, index) => ({ vm, order, former, id: ids[index % ids.length] })),
    );
  return [...inTurns("old first", ["reused"]), ...inTurns("new first", ["path", "unique"])];
}

/** Prints what a restart of an engine, an etcd member or a container would change. */
export const STARTS = `systemctl show --property InvocationID docker 'dockernet-etcd-*'
  command -v docker >/dev/null || exit 0
  docker inspect --format '{{.Name}} {{.State.StartedAt}}' $(docker ps --quiet) | sort`;

/**
 * Returns the steps that an upgrade has replaced or deleted, apart from those without an object to
 * lose: a guard that admits less gets a new claim, and 1.5.0 had a step `SWARM-order-of-NODE`.
 */
export const removedByUpgrade = (printed: string): string[] =>
  (printed.match(/^ *(\+-|-) +\w+:\S+ \S+/gm) ?? []).filter(
    (step) => !/-guard|-order-of-/.test(step),
  );

/** Returns the flags that select only the two resources of a VM with a cloud's id. */
export const targetsOf = (vm: string) => `--target '**::vm-${vm}' --target '**::cloud-${vm}'`;

/** Replaces a VM under its id with `--target`, and waits until the new VM has booted. */
export async function replaceOnlyVm(project: VmProject, vm: string): Promise<void> {
  project.replace(vm, true, "reused");
  // Pulumi also creates again the steps that it has deleted with the VM, and those steps fail.
  const printed = await project.runs(`${UP} --skip-preview ${targetsOf(vm)} || :`);
  assert.match(printed, new RegExp(`cloud-${vm} created replacement.*\\nResources:`, "s"));
  await eventually(() => project.on(vm, "systemctl is-active ssh"), 120_000, 500);
}

const UP = "pulumi up --yes";

async function prepare(project: VmProject, { vm, order, former, id }: Replacement): Promise<void> {
  if (former === "dead") await project.cutPower(vm);
  project.replace(vm, order === "old first", id);
}

/** A guard that stops admitting the old VM is replaced, although the new address is unknown before. */
function assertGuardsAsPreviewed(printed: string): void {
  for (const [, step] of printed.matchAll(/ (\S*guard\S*) replaced /g))
    assert.ok(printed.includes(` ${step} replace `), printed);
}

const otherOf = (vms: readonly string[], vm: string) =>
  vms.find((each) => each !== vm) ?? assert.fail(vm);

/** Replaces the VM of an etcd member with one `up`, and asserts that both members have all keys. */
export async function replaceEtcdVm(project: VmProject, replacement: Replacement): Promise<void> {
  const survivor = otherOf(ETCD_VMS, replacement.vm);
  const ask = (vm: string, words: string) => project.on(vm, etcdctl(vm, words));
  const containers = () => project.on(survivor, "docker ps --quiet 2>/dev/null || :");
  await ask(replacement.vm, `put kept/${Date.now()} yes`);
  const keys = await ask(survivor, "get --prefix kept/");
  const before = await containers();

  await prepare(project, replacement);
  const printed = await project.runs(UP);
  assert.doesNotMatch(printed, new RegExp(`((?<!guard)@|on-)${survivor} +(replac|delet)`));
  assertGuardsAsPreviewed(printed);

  for (const vm of ETCD_VMS) assert.equal(await ask(vm, "get --prefix kept/"), keys);
  await assertSameData(ETCD_VMS, project.on);
  assert.equal((await ask(survivor, "member list")).split("\n").length, 2);
  assert.equal(await containers(), before);
  await project.isUnchanged();
}

const databaseOn = (vm: string) => `shop-db${vm.at(-1)}-1`;

export const redisOn = (project: VmProject, vm: string, words: string) =>
  project.on(vm, `docker exec ${databaseOn(vm)} redis-cli ${words}`);

export const acceptLoss = (project: VmProject, refusal: string) =>
  project.runs(/pulumi config set .*/.exec(refusal)?.[0] ?? assert.fail(refusal));

/**
 * Replaces a VM of the swarm as the refusal of the preview advises, and asserts that the other VM
 * keeps its rows. The manager's database also keeps running.
 */
export async function replaceSwarmVm(project: VmProject, replacement: Replacement): Promise<void> {
  const { vm } = replacement;
  const survivor = otherOf(SWARM_VMS, vm);
  const start = () =>
    project.on(survivor, `docker inspect --format {{.State.StartedAt}} ${databaseOn(survivor)}`);
  const rows = await redisOn(project, survivor, "incr rows");
  const startedBefore = await start();

  await prepare(project, replacement);
  const refused = await project.refusal(UP);
  naming(vm, vm === "s1" ? "shop_first" : "shop_second")({ message: refused });
  await acceptLoss(project, refused);
  const printed = await project.runs(UP);
  assertGuardsAsPreviewed(printed);
  assert.equal(/SwarmNetwork shop-default +warning/.test(printed), vm === "s1", printed);

  // The new database asks the old one, through the overlay.
  assert.equal(await redisOn(project, vm, `-h db${survivor.at(-1)} get rows`), rows);
  assert.equal(await redisOn(project, survivor, `-h db${vm.at(-1)} exists rows`), "0");
  assert.equal(await project.on("s1", "docker node ls --format {{.Status}}"), "Ready\nReady");
  if (survivor === "s1") assert.equal(await start(), startedBefore);
  await project.isUnchanged();
}
