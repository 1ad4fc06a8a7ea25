import * as pulumi from "@pulumi/pulumi";
import { type Host, isGone, type SshHost } from "../host-script/host.ts";
import { runScript, textOf } from "../host-script/hostShell.ts";
import type { Login } from "../host-script/lastRun.ts";
import { withLogin } from "../host-script/login.ts";
import { probesOn } from "../lib/pulumi/probing.ts";
import { connection, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { stripControlCharacters } from "../lib/util/controlCharacters.ts";
import { errorTail } from "../lib/util/run.ts";
import { clockOffset, nowSec } from "./clocks.ts";

/**
 * Timeout for reading a host's clock. It is longer than a drift probe's timeout, so that a busy
 * host's clock still gets checked. A host that is off does not cost this long, because ssh gives up
 * earlier.
 */
const READ_MS = 30_000;

export interface HostClock {
  readonly hostName: string;
  /**
   * Seconds by which the host's clock is ahead of the workstation's; undefined if the clock was not
   * read.
   */
  readonly offsetSec: number | undefined;
}

/**
 * Reads the clocks of the members' hosts. An unreachable host only logs a warning on `cluster`,
 * because a new VM may still be booting. If the certificates turn out not to be valid yet, a later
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
        await pulumi.log.warn(
          `cannot read the clock of ${hostName}: ${stripControlCharacters(errorTail(error, 1))}`,
          cluster,
        );
        return { hostName, offsetSec: undefined };
      }
    });
  return Promise.all(clocks);
}

/**
 * Reads the host's clock offset over SSH, in seconds. Returns undefined under Pulumi's mocks, when
 * drift probes are turned off, and in a preview where the host does not exist yet.
 */
async function readOffset(host: SshHost): Promise<number | undefined> {
  if (!connection() || !probesOn()) return undefined;
  const login = await loginOf(host);
  if (!login) return undefined;
  const slowness = (await valueIfKnown(host.slowness)) ?? 1;
  const askedSec = nowSec();
  const printed = await withLogin(login, slowness, (shell) =>
    runScript(shell, "date +%s", { timeoutMs: READ_MS * slowness }),
  );
  const time = textOf(printed);
  if (!/^\d+$/.test(time)) throw new Error(`date +%s printed ${JSON.stringify(time)}`);
  return clockOffset(Number(time), [askedSec, nowSec()]);
}

async function loginOf(host: SshHost): Promise<Login | undefined> {
  const known = await valueIfKnown({ login: host.connection, jump: host.jump });
  if (!known) return undefined;
  const { login, jump } = known;
  return jump ? { ...login, proxy: { ...jump, host: jump.address } } : login;
}
