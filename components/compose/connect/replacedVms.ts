import * as pulumi from "@pulumi/pulumi";
import { vmHolderOf } from "../../host/access/vm.ts";
import { formerHoldersOf, holdersOf } from "../../host/data/places.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import type { SshHost } from "../../host/machines/host.ts";
import { connection, valueIfKnown, watchFailures } from "../../internal/pulumi/sdk.ts";
import { type History, serviceOf } from "../plan/history.ts";
import type { RecordedVm } from "../plan/record.ts";
import { ComposeError } from "../read/command.ts";
import type { ProjectContext } from "./types.ts";

/**
 * Makes the project's logins the first logins of their VMs. The
 * login of a later resource may wait for the project, which would then wait for that login.
 */
export function watchVmsEarly(project: Pick<ProjectContext, "component" | "args">): void {
  for (const host of Object.values(hostsOf(project))) {
    // `withVms` reports a failure.
    vmHolderOf(host)?.identity.catch(() => undefined);
  }
}

/**
 * Returns the context with the VMs' data holders, and with a history that no longer expects the data
 * of a replaced VM. The ledger judges that loss.
 */
export async function withVms(context: ProjectContext): Promise<ProjectContext> {
  const { history } = context;
  const hosts = Object.entries(hostsOf(context)).filter(([, host]) => host.resource);
  if (hosts.length === 0 || !connection()) return context;
  await refuseAfterFailedVm(hosts);
  const vms: Record<string, RecordedVm> = {};
  for (const [name, host] of hosts) vms[name] = await vmRecordOf(history, name, host);

  const lost = Object.values(vms).flatMap(({ lostContainers = [] }) => lostContainers);
  return { ...context, vms, history: withoutLostData(history, lost) };
}

/** Returns a history in which no engine has created the mounts of these containers. */
export function withoutLostData(history: History, lostContainers: readonly string[]): History {
  const containers = [...history.containers].map(([resource, container]) => {
    const isLost = lostContainers.includes(entryOf(resource, container.readyId));
    return [resource, isLost ? { ...container, hasBeenReady: false } : container] as const;
  });
  return { ...history, containers: new Map(containers) };
}

const entryOf = (resource: string, readyId = ""): string => `${resource} ${readyId}`;

async function vmRecordOf(history: History, name: string, host: SshHost): Promise<RecordedVm> {
  const recorded = history.record?.vms?.[name];
  const former = recorded ?? (await formerHoldersOf(host));
  const { volume = former.volume, folder = former.folder } = await holdersOf(host);
  if (volume === former.volume && folder === former.folder)
    return { volume, folder, lostContainers: recorded?.lostContainers };
  return { volume, folder, lostContainers: containersOn(history, name) };
}

/** Returns the value of `lostContainers` for a host. A project without `hosts` has the host "". */
export function containersOn({ record, containers }: History, host: string): string[] {
  const hostOf = (resource: string) => record?.services[serviceOf(record, resource) ?? ""]?.host;
  return [...containers]
    .filter(([resource]) => (hostOf(resource) ?? "") === host)
    .map(([resource, { readyId }]) => entryOf(resource, readyId));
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
