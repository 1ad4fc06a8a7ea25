import * as pulumi from "@pulumi/pulumi";
import { configRemoveCommand, configSetCommand } from "../../internal/pulumi/commandLines.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import type { KeptData } from "../../internal/state/records/data.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";

// A person accepts a loss in a setting. An entry names the component and the serial of the machine
// or disk that has the data, and so covers no other component and no later replacement.

export const DISCARD_SETTING = "dockernet:discardData";

type Copy = Pick<KeptData, "component" | "serial">;

const acceptedEntries = (): string[] =>
  new pulumi.Config("dockernet").get("discardData")?.split(",") ?? [];

/** The serial of an adopted VM is a cloud's id, which may contain the separator. */
const entryOf = ({ component, serial }: Copy): string =>
  `${component}@${serial}`.replaceAll(",", "%2C");

export const isLossAccepted = (copy: Copy): boolean => acceptedEntries().includes(entryOf(copy));

/**
 * Returns the command that accepts these losses. The command drops the same components' earlier
 * entries, apart from those for `recorded` data, whose loss may be part of the same update.
 */
export function acceptingCommand(lost: readonly Copy[], recorded: readonly Copy[] = []): string {
  const isOfOthers = (entry: string): boolean =>
    !lost.some(({ component }) => entry.startsWith(entryOf({ component, serial: "" })));
  const pending = recorded.map(entryOf);
  const kept = acceptedEntries().filter((entry) => isOfOthers(entry) || pending.includes(entry));
  const entries = new Set([...kept, ...lost.map(entryOf)]);
  return configSetCommand(DISCARD_SETTING, [...entries].join(","));
}

/**
 * Warns if the setting accepts the loss of machines or disks that stay. An entry that is a
 * cloud's id may be left over from a predecessor with the same id.
 */
export async function warnOfStandingAcceptance(
  resource: pulumi.Resource,
  staying: readonly Copy[],
): Promise<void> {
  const standing = new Set(staying.filter(isLossAccepted).map(entryOf));
  if (standing.size === 0) return;
  const warning =
    `${DISCARD_SETTING} accepts the loss of data that this update keeps: ${[...standing].join(", ")}. ` +
    `Unless you are about to replace that machine, run: ${configRemoveCommand(DISCARD_SETTING)}`;
  await logWarning(forTerminal(warning), resource);
}
