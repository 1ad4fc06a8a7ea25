import type * as pulumi from "@pulumi/pulumi";
import { shellOn } from "../../host/access/ask.ts";
import { askIn } from "../../host/access/askIn.ts";
import { type Host, isGone, type SshHost } from "../../host/machines/host.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { probesOn } from "../../internal/pulumi/probing.ts";
import { stripControlCharacters } from "../../internal/util/controlCharacters.ts";
import { errorTail } from "../../internal/util/run.ts";
import { clockOffset, nowSec } from "./clocks.ts";

export interface HostClock {
  readonly hostName: string;
  /**
   * Seconds by which the host's clock is ahead of the workstation's; undefined if the clock was not
   * read.
   */
  readonly offsetSec: number | undefined;
  /** True if the host was asked, and has not answered. */
  readonly isSilent?: boolean;
}

/**
 * Reads the clocks of the members' hosts. An unreachable host only logs a warning on `cluster`,
 * because a new host may still be booting. If the certificates turn out not to be valid yet, a later
 * update replaces them.
 */
export function readHostClocks(
  members: readonly { readonly memberName: string; readonly host: Host }[],
  cluster: pulumi.Resource | undefined,
): Promise<HostClock[]> {
  const clocks = members
    .filter(({ host }) => !isGone(host))
    .map(async ({ memberName, host }) => {
      if (host.kind === "local") return { hostName: memberName, offsetSec: 0 };
      const hostName = host.name ?? memberName;
      try {
        return { hostName, offsetSec: await readOffset(host) };
      } catch (error) {
        await logWarning(
          `cannot read the clock of ${hostName}: ${stripControlCharacters(errorTail(error, 1))}`,
          cluster,
        );
        return { hostName, offsetSec: undefined, isSilent: true };
      }
    });
  return Promise.all(clocks);
}

/**
 * Reads the host's clock offset over SSH, in seconds. Returns undefined under Pulumi's mocks, when
 * drift probes are turned off, and in a preview where the host does not exist yet.
 */
async function readOffset(host: SshHost): Promise<number | undefined> {
  if (!probesOn()) return undefined;
  // The wait for a new host must not count as the time that the answer takes.
  const shell = await shellOn({ ...host, sudo: false });
  if (!shell) return undefined;
  const askedSec = nowSec();
  const time = await askIn(shell, "date +%s");
  if (time instanceof Error) throw time;
  if (!/^\d+$/.test(time)) throw new Error(`date +%s printed ${JSON.stringify(time)}`);
  return clockOffset(Number(time), [askedSec, nowSec()]);
}
