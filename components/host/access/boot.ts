import * as pulumi from "@pulumi/pulumi";
import { logWarning } from "../../internal/pulumi/log.ts";
import type { LoginError, Session } from "../../internal/ssh/session.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { poll } from "../../internal/util/poll.ts";
import type { SshHost } from "../machines/host.ts";
import { commandLoginOf, sessionOf } from "./commandLogin.ts";

const DEFAULT_BOOT_SEC = 300;
export const BOOT_PAUSE_MS = 2_000;

export interface Boot {
  readonly hasAnswered: boolean;
  readonly limitSec: number;
  /** The time at which the limit passes, as for `Date.now`. */
  readonly end: number;
}

/**
 * Waits in an update until a VM answers over SSH, because a cloud reports a VM long before sshd
 * listens. Only warns at the end, because the command provider may log in where ssh cannot.
 */
export async function awaitBoot(host: SshHost, vmSerial: string): Promise<Boot | undefined> {
  if (host.gone || host.bootSec === 0 || pulumi.runtime.isDryRun()) return undefined;
  const session = sessionOf(await commandLoginOf(host, vmSerial));
  if (!session) return undefined;
  const { bootSec: limitSec = DEFAULT_BOOT_SEC, name = session.login.address } = host;
  const end = Date.now() + limitSec * 1000;
  const failure = await poll(() => tryLogin(session), {
    until: (failure) => !failure,
    end,
    pauseMs: BOOT_PAUSE_MS,
  });
  if (failure) {
    const warning =
      `the VM ${name} has not answered within ${limitSec} s: ${failure.message}\n` +
      "Check its firewall and its host key. If the VM boots slowly, raise bootSec of the host";
    await logWarning(forTerminal(warning), host.resource);
  }
  return { hasAnswered: !failure, limitSec, end };
}

/** Returns undefined once sshd listens. Further attempts with a denied key would get us shut out. */
async function tryLogin(session: Session): Promise<LoginError | undefined> {
  session.forgetFailure();
  const failure = await session.failure();
  const kind = failure?.response.isOfJump ? undefined : failure?.response.kind;
  if (kind !== "denied" && kind !== "no shell") return failure;
  // The VM may still be adding the user and the key.
  session.forgetFailure();
  return undefined;
}
