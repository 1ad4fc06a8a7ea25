import { type Advice, type Shell, sh, UNTIL_BOOT } from "../../../components/internal/index.ts";
import { commandIn, type Netns } from "../../hosts/netns.ts";

// A command that changes a network namespace is forgotten with the namespace, and the connection
// then fails again.

/** Returns the fix that runs `command` in a namespace, with a caution that says how long it lasts. */
export function temporaryAdvice(
  netns: Netns,
  kind: keyof typeof UNTIL_BOOT,
  command: Shell,
): Advice {
  const fix = commandIn(netns, command);
  if (netns.kind === "host") return { fix, caution: UNTIL_BOOT[kind] };
  if (netns.kind !== "container")
    return { fix, caution: `the change lasts as long as the namespace ${netns.name}` };
  const way = kind === "setting" ? "set the value with --sysctl" : "make the change at each start";
  return { fix, caution: `the change lasts until ${netns.name} restarts, so also ${way}` };
}

export const sysctlAdvice = (netns: Netns, setting: string, value: string): Advice =>
  temporaryAdvice(netns, "setting", sh`sysctl -w ${`${setting}=${value}`}`);
