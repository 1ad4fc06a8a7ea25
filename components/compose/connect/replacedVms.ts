import * as pulumi from "@pulumi/pulumi";
import {
  acceptingCommand,
  DISCARD_SETTING,
  isLossAccepted,
  warnOfStandingAcceptance,
} from "../../host/access/acceptedLosses.ts";
import { type Holder, holderOf, vmHolderOf } from "../../host/access/vm.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import type { SshHost } from "../../host/machines/host.ts";
import { isLab } from "../../internal/pulumi/commandLines.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown, watchFailures } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { manualPage } from "../../internal/util/manualPage.ts";
import type { ComposeProjectArgs } from "../args.ts";
import type { DataHolders, RecordedVm } from "../plan/record.ts";
import { ComposeError } from "../read/command.ts";
import {
  containersLosing,
  dataLostOn,
  type LostData,
  withoutLostData,
} from "../review/lostData.ts";
import type { ProjectContext } from "./types.ts";

/**
 * Makes the project's logins the first logins of their VMs. The login of a later resource may wait
 * for the project, which would then wait for that login.
 */
export function identifyVmsEarly({ hosts = {} }: ComposeProjectArgs): void {
  // `withVms` reports a failure.
  for (const host of Object.values(hosts)) vmHolderOf(host)?.identity.catch(() => undefined);
}

/**
 * Throws if the update replaces a VM that holds data of the project. Otherwise returns the
 * context with the VMs' data holders, and with a history that no longer expects the data whose loss
 * is accepted. Labs guard their practice nodes themselves.
 */
export async function withVms(context: ProjectContext): Promise<ProjectContext> {
  const vms = Object.entries(hostsOf(context)).filter(([, host]) => host.resource);
  if (vms.length === 0 || isLab()) return context;
  await refuseAfterFailedVm(vms);
  const { component, history } = context;
  const holders: Record<string, RecordedVm> = {};
  const losses: Loss[] = [];
  for (const [name, host] of vms) {
    const recorded = history.record?.vms?.[name];
    const now = await holdersOf(host, recorded);
    const former = recorded ?? (await holdersInState(name, host, now));
    const lost = dataLostOn(name, former, now, history);
    losses.push(...lost.map((data) => ({ ...data, host: name || (host.name ?? "the host") })));
    const lostContainers =
      lost.length > 0 ? containersLosing(lost, history) : recorded?.lostContainers;
    holders[name] = { ...now, lostContainers };
  }
  await refuseUnaccepted(context, losses);
  const serials = Object.values(holders).flatMap(({ volume, folder }) => [volume, folder]);
  await warnOfStandingAcceptance(component, context.name, serials);
  const allLost = Object.values(holders).flatMap(({ lostContainers = [] }) => lostContainers);
  return { ...context, vms: holders, history: withoutLostData(history, allLost) };
}

/** With `--continue-on-error`, the program goes on after a VM's step has failed. */
async function refuseAfterFailedVm(vms: readonly (readonly [string, SshHost])[]): Promise<void> {
  if (pulumi.runtime.isDryRun()) return;
  for (const [name, host] of vms) {
    const known = await valueIfKnown([host.resource?.id, host.connection.host]);
    if (known || !watchFailures().hasAny) continue;
    const hostName = name || (host.name ?? "the host");
    throw new ComposeError(
      `the VM of ${hostName} is not ready, because a step has failed, so the project was left unchanged`,
    );
  }
}

function hostsOf({ component, args }: ProjectContext): Readonly<Record<string, SshHost>> {
  if (args.hosts) return args.hosts;
  const host = engineHostOf(component);
  return host ? { "": host } : {};
}

/** A holder that Pulumi has skipped stays as recorded. */
async function holdersOf(host: SshHost, recorded: DataHolders | undefined): Promise<DataHolders> {
  const serialOf = async (holder: Holder | undefined, former = ""): Promise<string> => {
    const identity = await holder?.identity;
    return identity?.isSkipped ? former : (identity?.serial ?? "");
  };
  const diskId = async (): Promise<string> =>
    (await valueIfKnown(host.disk)) ?? (pulumi.runtime.isDryRun() ? "" : (recorded?.folder ?? ""));
  return {
    volume: await serialOf(holderOf(host), recorded?.volume),
    folder: await (host.disk ? diskId() : serialOf(vmHolderOf(host), recorded?.folder)),
  };
}

/** Infers the former holders for a record without the host's VM. */
async function holdersInState(name: string, host: SshHost, now: DataHolders): Promise<DataHolders> {
  const state = await recordedState();
  const formerOf = async (holder: Holder | undefined, serial: string): Promise<string> => {
    const identity = await holder?.identity;
    if (identity?.isSkipped) return serial;
    const urn = await valueIfKnown(holder?.resource.urn);
    const recordedId = state.find((each) => each.urn === urn)?.outputs?.id;
    // Not every provider has the id among a resource's outputs.
    if (typeof recordedId !== "string") return serial || name || "host";
    return recordedId === (await valueIfKnown(holder?.resource.id)) ? serial : recordedId;
  };
  return {
    volume: await formerOf(holderOf(host), now.volume),
    folder: host.disk ? now.folder : await formerOf(vmHolderOf(host), now.folder),
  };
}

interface Loss extends LostData {
  readonly host: string;
}

async function refuseUnaccepted(
  { component, name }: ProjectContext,
  losses: readonly Loss[],
): Promise<void> {
  if (losses.length === 0) return;
  const serials = losses.map(({ serial }) => serial);
  const list = losses.map(({ host, service, what }) => `  on ${host}, of ${service}: ${what}`);
  if (serials.every((serial) => isLossAccepted(name, serial))) {
    const warning = [`as ${DISCARD_SETTING} allows, this data is lost with its VM:`, ...list];
    return logWarning(forTerminal(warning.join("\n")), component);
  }
  const lines = [
    "a new VM would start without the data of the VM that it replaces:",
    ...list,
    "Back the data up, if the former VM still exists " +
      `(${manualPage("docs/guides/vms-in-program.md#vms-with-data")}). Then accept the loss, and update again:`,
    `  ${acceptingCommand(name, serials)}`,
  ];
  throw new ComposeError(forTerminal(lines.join("\n")));
}
