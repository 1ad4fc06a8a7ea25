import * as pulumi from "@pulumi/pulumi";
import { isPlain } from "../../internal/pulumi/checked.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { probesOn } from "../../internal/pulumi/probing.ts";
import { perRun } from "../../internal/pulumi/sdk.ts";
import type { PinnedLogin } from "../../internal/ssh/account.ts";
import { NO_KEY, sudoRefusal } from "../../internal/ssh/advice.ts";
import { isRejection } from "../../internal/ssh/response.ts";
import type { Session } from "../../internal/ssh/session.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { type Finding, findingsInWords, withHostInFixes } from "../../internal/util/finding.ts";
import { cached } from "../../internal/util/objects.ts";
import { errorTail } from "../../internal/util/run.ts";
import type { SshHost } from "../machines/host.ts";
import { checkOnce } from "./checkOnce.ts";
import { sessionOf } from "./commandLogin.ts";
import { scriptLoginOf } from "./hostSessions.ts";
import { identifyVm } from "./serials/identify.ts";

// Judges the first login to a host, before the providers try the same login for each step.

const SUDO_MS = 30_000;

/** What a resource is about to do on a host. */
interface Use {
  readonly host: SshHost;
  readonly name: string | undefined;
  readonly login: PinnedLogin | undefined;
  /** False for the Docker provider, whose key may be limited to `docker system dial-stdio`. */
  readonly runsScripts: boolean;
  /** True if the resource waits for a resource that might mend the login. */
  readonly waitsForOthers: boolean;
  readonly leavesHostKeyToCaller?: boolean;
}

const sudoChecks = perRun(() => new Map<Session, Promise<Finding | undefined>>());

/**
 * Returns why the login is rejected, or undefined if the update may go on. A host that does not
 * answer may still be booting, and so is not judged here.
 */
async function rejectionOf(use: Use): Promise<Finding | undefined> {
  const { host, login, runsScripts } = use;
  const session = sessionOf(login);
  if (!session || !login || host.gone || !probesOn()) return undefined;
  const isEarly = use.waitsForOthers || (await mayStillBePrepared(host));
  if (isEarly && !pulumi.runtime.isDryRun()) return undefined;

  const failure = await session.failure();
  if (failure && !isRejection(failure.response)) return undefined;
  if (failure?.response.kind === "no shell" && !runsScripts) return undefined;
  const needsSudo = runsScripts && host.sudo;
  const found = failure ? failure.advice : needsSudo && (await sudoProblemOf(session, login));
  if (!found) return undefined;
  return isEarly && found.id !== NO_KEY ? { ...found, level: "warning" } : found;
}

async function mayStillBePrepared(host: SshHost): Promise<boolean> {
  const { bootSec = 0, resource, connection } = host;
  if (pulumi.runtime.isDryRun() && (resource || !isPlain(connection.host))) return true;
  return bootSec > 0 || (await identifyVm(host))?.mayBeBooting === true;
}

function sudoProblemOf(session: Session, login: PinnedLogin): Promise<Finding | undefined> {
  const timeoutMs = Math.ceil(SUDO_MS * login.slowness);
  return cached(sudoChecks(), session, () =>
    session.ask({ input: ":", sudo: true, timeoutMs }).then(
      () => undefined,
      (error) => {
        const refused = sudoRefusal(login.user, error.stderr ? errorTail(error, 1) : "");
        return refused && withHostInFixes(login.address, [refused])[0];
      },
    ),
  );
}

/**
 * Throws if the login is rejected, with one error for all users of that login. Only warns if a
 * dependency may still mend the login.
 */
export async function refuseRejectedLogin(use: Use): Promise<void> {
  const { name, login, leavesHostKeyToCaller } = use;
  const found = await rejectionOf(use);
  if (!login || !found || (found.id === "host-key" && leavesHostKeyToCaller)) return;
  const message = forTerminal(
    `cannot use the login to ${name ?? login.address}\n${findingsInWords([found])}`,
  );
  const key = JSON.stringify([login.address, login.port, found]);
  await checkOnce(key, async () => {
    if (found.level === "problem") return message;
    await logWarning(`up will fail, unless a dependency mends this first: ${message}`);
    return undefined;
  });
}

/** Throws if a host that waits for no resource rejects the login of its scripts. */
export async function refuseRejectedHost(host: SshHost): Promise<void> {
  const login = await scriptLoginOf(host);
  await refuseRejectedLogin({
    host,
    name: host.name,
    login,
    runsScripts: true,
    waitsForOthers: false,
  });
}
