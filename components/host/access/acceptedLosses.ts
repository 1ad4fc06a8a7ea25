import * as pulumi from "@pulumi/pulumi";
import { configRemoveCommand, configSetCommand } from "../../internal/pulumi/commandLines.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";

// A person accepts a loss in a setting. An entry names the component and the serial of the machine
// or disk that has the data, and so covers no other component and no later replacement.

export const DISCARD_SETTING = "dockernet:discardData";

const acceptedEntries = (): string[] =>
  new pulumi.Config("dockernet").get("discardData")?.split(",") ?? [];

/** The serial of an adopted VM is a cloud's id, which may contain the separator. */
const entryOf = (component: string, serial: string): string =>
  `${component}@${serial}`.replaceAll(",", "%2C");

export const isLossAccepted = (component: string, serial: string): boolean =>
  acceptedEntries().includes(entryOf(component, serial));

/** Returns the command that accepts these losses, in place of the component's earlier losses. */
export function acceptingCommand(component: string, serials: readonly string[]): string {
  const ofOthers = acceptedEntries().filter((entry) => !entry.startsWith(entryOf(component, "")));
  const entries = new Set([...ofOthers, ...serials.map((serial) => entryOf(component, serial))]);
  return configSetCommand(DISCARD_SETTING, [...entries].join(","));
}

/**
 * Warns if the setting accepts the loss of machines or disks that stay. An entry that is a
 * cloud's id may be left over from a predecessor with the same id.
 */
export async function warnOfStandingAcceptance(
  resource: pulumi.Resource,
  component: string,
  stayingSerials: readonly string[],
): Promise<void> {
  const staying = stayingSerials.map((serial) => entryOf(component, serial));
  const standing = acceptedEntries().filter((entry) => staying.includes(entry));
  if (standing.length === 0) return;
  const warning =
    `${DISCARD_SETTING} accepts the loss of data that this update keeps: ${standing.join(", ")}. ` +
    `Unless you are about to replace that machine, run: ${configRemoveCommand(DISCARD_SETTING)}`;
  await logWarning(forTerminal(warning), resource);
}
