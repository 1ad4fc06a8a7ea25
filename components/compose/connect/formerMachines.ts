import { recordedMachineOfEngine } from "../../host/access/identity.ts";
import { refuseChangedMachine, refuseIfDead } from "../../host/access/refusals.ts";
import type { Machine } from "../../host/machines/recorded.ts";
import { isLab, recoverCommand } from "../../internal/pulumi/commandLines.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { MACHINE_LABEL, parseMachineId } from "../../internal/util/identity.ts";
import { nameIn } from "../../internal/util/urn.ts";
import type { History } from "../plan/history.ts";
import type { ComposePlan } from "../plan/types.ts";
import { ComposeError } from "../read/command.ts";
import { givenEngineOf } from "./names.ts";
import type { ProjectContext } from "./types.ts";

/** Returns the resource names of the project's containers in the state, keyed by machine id. */
export function containersByMachine({ containers }: History): Map<string, string[]> {
  const byMachine = new Map<string, string[]>();
  for (const [resource, { labels }] of containers) {
    const machine = labels.find(({ label }) => label === MACHINE_LABEL)?.value;
    if (machine !== undefined)
      byMachine.set(machine, [...(byMachine.get(machine) ?? []), resource]);
  }
  return byMachine;
}

/** Throws if a host of the last update is another machine now, or is dead and would be dialled. */
export async function checkFormerMachines(
  context: ProjectContext,
  plan: ComposePlan,
): Promise<void> {
  if (isLab()) return;
  const checks = [...containersByMachine(context.history)].map(([machine, resources]) =>
    checkFormerMachine(context, plan, machine, resources),
  );
  await Promise.all(checks);
}

async function checkFormerMachine(
  context: ProjectContext,
  plan: ComposePlan,
  machine: string,
  resources: readonly string[],
): Promise<void> {
  const { host: hostName, identity } = parseMachineId(machine);
  const host = context.args.hosts?.[hostName];
  const site = plan.sites.find((each) => each.machine === machine);
  if (host?.gone) {
    const planned = site?.services.flatMap(({ containers }) => containers) ?? [];
    if (resources.every((each) => planned.some(({ resource }) => resource === each))) return;
    throw new ComposeError(
      `hosts.${hostName} is gone, so Pulumi cannot delete its containers. ` +
        `To forget that machine, run: ${recoverCommand("--lost", hostName)}`,
    );
  }

  const recorded = await recordedMachineOfHost(context, hostName);
  if (!recorded || identity === undefined) return;
  const isStillUsed = plan.sites.some((each) => each.host === hostName);
  if (host && isStillUsed) await refuseChangedMachine(host, { ...recorded, identity });
  else await refuseIfDead(recorded);
}

/** Returns the machine that the Docker provider of a host has dialled in the last update. */
export async function recordedMachineOfHost(
  { name, args }: ProjectContext,
  hostName: string,
): Promise<Machine | undefined> {
  const givenEngine = givenEngineOf(args, hostName);
  const givenUrn = await valueIfKnown(givenEngine?.urn);
  return recordedMachineOfEngine(givenUrn ? nameIn(givenUrn) : `${name}-${hostName}`, givenEngine);
}
