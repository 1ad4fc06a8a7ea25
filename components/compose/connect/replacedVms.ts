import * as pulumi from "@pulumi/pulumi";
import { vmHolderOf } from "../../host/access/vm.ts";
import { guardData, guardsData } from "../../host/data/guard.ts";
import { holdVmsWithData } from "../../host/data/heldVms.ts";
import { formerHoldersOf, holdersOf, isLeftBehind } from "../../host/data/holders.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import type { SshHost } from "../../host/machines/host.ts";
import { valueIfKnown, watchFailures } from "../../internal/pulumi/sdk.ts";
import type { KeptData } from "../../internal/state/records/data.ts";
import type { RecordedVm } from "../plan/record.ts";
import { ComposeError } from "../read/command.ts";
import { containersLosing, dataOn, withoutLostData } from "../review/lostData.ts";
import type { ProjectContext } from "./types.ts";

/**
 * Holds the VMs that have data, and makes the project's logins the first logins of their VMs. The
 * login of a later resource may wait for the project, which would then wait for that login.
 */
export function watchVmsEarly(project: Pick<ProjectContext, "component" | "args">): void {
  for (const host of Object.values(hostsOf(project))) {
    holdVmsWithData(host);
    // `withVms` reports a failure.
    vmHolderOf(host)?.identity.catch(() => undefined);
  }
}

/**
 * Throws if the update replaces a VM that holds data of the project. Otherwise returns the
 * context with the VMs' data holders, and with a history that no longer expects the data whose loss
 * is accepted.
 */
export async function withVms(context: ProjectContext): Promise<ProjectContext> {
  const vms = Object.entries(hostsOf(context)).filter(([, host]) => host.resource);
  if (vms.length === 0 || !guardsData()) return context;
  await refuseAfterFailedVm(vms);
  const changes = await Promise.all(vms.map(([name, host]) => changeOn(context, name, host)));
  await guardData(context.component, {
    former: changes.flatMap(({ former }) => former),
    lost: changes.flatMap(({ lost }) => lost),
  });
  const allLost = changes.flatMap(({ vm }) => vm.lostContainers ?? []);
  return {
    ...context,
    vms: Object.fromEntries(changes.map(({ name, vm }) => [name, vm])),
    history: withoutLostData(context.history, allLost),
  };
}

interface VmChange {
  readonly name: string;
  /** What this update records for the host. */
  readonly vm: RecordedVm;
  readonly former: readonly KeptData[];
  readonly lost: readonly KeptData[];
}

async function changeOn(context: ProjectContext, name: string, host: SshHost): Promise<VmChange> {
  const { history } = context;
  const recorded = history.record?.vms?.[name];
  const now = await holdersOf(host);
  const holders = recorded ?? (await formerHoldersOf(host));
  const naming = { component: context.name, host: nameInMessages(name, host) };
  const former = dataOn(name, holders, history).map((data) => ({ ...data, ...naming }));
  const lost = former.filter((data) => isLeftBehind(data, now));
  const vm = {
    volume: now.volume ?? holders.volume,
    folder: now.folder ?? holders.folder,
    lostContainers: lost.length > 0 ? containersLosing(lost, history) : recorded?.lostContainers,
  };
  return { name, vm, former, lost };
}

const nameInMessages = (name: string, host: SshHost): string => name || (host.name ?? "the host");

/** With `--continue-on-error`, the program goes on after a VM's step has failed. */
async function refuseAfterFailedVm(vms: readonly (readonly [string, SshHost])[]): Promise<void> {
  if (pulumi.runtime.isDryRun()) return;
  for (const [name, host] of vms) {
    const known = await valueIfKnown([host.resource?.id, host.connection.host]);
    if (known || !watchFailures().hasAny) continue;
    throw new ComposeError(
      `the VM of ${nameInMessages(name, host)} is not ready, because a step has failed, so the project was left unchanged`,
    );
  }
}

function hostsOf({
  component,
  args,
}: Pick<ProjectContext, "component" | "args">): Readonly<Record<string, SshHost>> {
  if (args.hosts) return args.hosts;
  const host = engineHostOf(component);
  return host ? { "": host } : {};
}
