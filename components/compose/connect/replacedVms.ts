import * as pulumi from "@pulumi/pulumi";
import { dockerProviderOf, providerHosts } from "../../engine-access/engineShell.ts";
import { configSetCommand, isLab } from "../../lib/pulumi/commandLines.ts";
import { recordedState } from "../../lib/pulumi/recorded.ts";
import { valueIfKnown } from "../../lib/pulumi/sdk.ts";
import { forTerminal } from "../../lib/util/controlCharacters.ts";
import { manualPage } from "../../lib/util/manualPage.ts";
import { diskIdOf, engineHolderOf, type SshHost } from "../../machines/host.ts";
import type { DataHolders } from "../plan/record.ts";
import { ComposeError } from "../read/command.ts";
import { dataLostOn, type LostData, withoutLostData } from "../review/lostData.ts";
import type { ProjectContext } from "./types.ts";

// A person accepts a loss in a setting. The setting names the project and the id of the replaced
// resource, and so covers no other project and no later replacement.

const SETTING = "discardData";

/**
 * Throws if the update replaces a VM that holds data of the project. Otherwise returns the
 * context with the VMs' data holders, and with a history that no longer expects the data whose loss
 * is accepted. Labs guard their practice nodes themselves.
 */
export async function withVms(context: ProjectContext): Promise<ProjectContext> {
  const vms = Object.entries(hostsOf(context)).filter(([, host]) => host.resource);
  if (vms.length === 0 || isLab()) return context;
  const { history } = context;
  const holders: Record<string, DataHolders> = {};
  const losses: Loss[] = [];
  for (const [name, host] of vms) {
    const now = await holdersOf(host);
    const former = history.record?.vms?.[name] ?? (await holdersInState(name, host, now));
    const lost = dataLostOn(name, former, now, history);
    losses.push(...lost.map((data) => ({ ...data, host: name || (host.name ?? "the host") })));
    holders[name] = now;
  }
  await refuseUnaccepted(context, losses);
  return { ...context, vms: holders, history: withoutLostData(history, losses) };
}

function hostsOf({ component, args }: ProjectContext): Readonly<Record<string, SshHost>> {
  if (args.hosts) return args.hosts;
  const provider = dockerProviderOf(component);
  const host = provider && providerHosts.get(provider);
  return host ? { "": host } : {};
}

const holdersOf = async (host: SshHost): Promise<DataHolders> => ({
  volume: (await valueIfKnown(engineHolderOf(host)?.id)) ?? "",
  folder: (await valueIfKnown(diskIdOf(host))) ?? "",
});

/** Infers the former holders for a record without the host's VM, such as a record of 1.3.0. */
async function holdersInState(name: string, host: SshHost, now: DataHolders): Promise<DataHolders> {
  const state = await recordedState();
  const idOf = async (resource: pulumi.Resource | undefined): Promise<string | undefined> => {
    const urn = await valueIfKnown(resource?.urn);
    const id = state.find((each) => each.urn === urn)?.outputs.id;
    return typeof id === "string" ? id : undefined;
  };
  // Not every provider has the id among a resource's outputs.
  const standIn = name || "host";
  return {
    volume: (await idOf(engineHolderOf(host))) ?? (now.volume || standIn),
    folder: host.disk ? now.folder : ((await idOf(host.resource)) ?? (now.folder || standIn)),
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
  const accepted = new pulumi.Config("dockernet").get(SETTING)?.split(",") ?? [];
  const entryOf = ({ holderId }: Loss): string => `${name}@${holderId}`;
  const list = losses.map(({ host, service, what }) => `  on ${host}, of ${service}: ${what}`);
  if (losses.every((loss) => accepted.includes(entryOf(loss)))) {
    const warning = [`as dockernet:${SETTING} allows, this data is lost with its VM:`, ...list];
    return pulumi.log.warn(forTerminal(warning.join("\n")), component);
  }
  const ofOtherProjects = accepted.filter((entry) => !entry.startsWith(`${name}@`));
  const entries = [...new Set([...ofOtherProjects, ...losses.map(entryOf)])];
  const lines = [
    "a new VM would start without the data of the VM that it replaces:",
    ...list,
    "Back the data up, if the former VM still exists " +
      `(${manualPage("docs/guides/vms-in-program.md#vms-with-data")}). Then accept the loss, and update again:`,
    `  ${configSetCommand(`dockernet:${SETTING}`, entries.join(","))}`,
  ];
  throw new ComposeError(forTerminal(lines.join("\n")));
}
