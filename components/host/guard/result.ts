import * as pulumi from "@pulumi/pulumi";
import { upCommand } from "../../internal/pulumi/commandLines.ts";
import { failAtEnd } from "../../internal/pulumi/failAtEnd.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { parseOpenResult } from "../../internal/state/records/host.ts";
import { stripControlCharacters } from "../../internal/util/controlCharacters.ts";

interface Attempt {
  readonly guard: pulumi.Resource;
  readonly name: string;
  readonly attempt: number;
}

/** Fails the update at its end if this run of guard.sh has left the ports open. */
export async function reportResult(
  { guard, name, attempt }: Attempt,
  printed: string,
): Promise<void> {
  if (printed === "until-reboot") {
    const warning =
      "the host has no systemd, so a reboot opens the cluster's ports until the next pulumi up";
    return logWarning(warning, guard);
  }
  const open = parseOpenResult(printed);
  // A refresh, a destroy and an update with another target only repeat an earlier attempt's result.
  if (open?.attempt !== attempt || pulumi.runtime.isDryRun()) return;
  await failAtEnd(
    `${name}: the cluster's ports stay open to strangers, because ${stripControlCharacters(open.doubt)}.\n` +
      `Then run: ${upCommand()}\n` +
      "If your own firewall closes the ports, set guardPorts to false",
  );
}

export const warnOfLastAttempt = (guard: pulumi.Resource, doubt: string): Promise<void> =>
  logWarning(
    `up tries again to close the cluster's ports, which stayed open because ${stripControlCharacters(doubt)}`,
    guard,
  );
