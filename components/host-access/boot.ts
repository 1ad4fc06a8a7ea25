import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { connection, perRun, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { forTerminal } from "../lib/util/controlCharacters.ts";
import type { Host, SshHost } from "../machines/host.ts";
import type { LoginError, Session } from "../ssh-session/session.ts";
import { scriptLoginOf, sessionOf } from "./hostSessions.ts";
import { recordedVariables } from "./lastRun.ts";
import { recordedEngines } from "./vm.ts";

const DEFAULT_BOOT_SEC = 300;
const PAUSE_MS = 2_000;

const boots = perRun(() => new Map<string, Promise<void>>());

/**
 * Waits until a VM that Pulumi has just created answers over SSH, because a cloud reports a VM long
 * before sshd listens. A VM that the stack has used before gets no such time.
 */
export async function whenBooted(host: Host): Promise<void> {
  if (host.kind === "local" || !host.resource || host.gone || host.bootSec === 0) return;
  if (!connection() || pulumi.runtime.isDryRun()) return;
  const login = await scriptLoginOf(host);
  const session = sessionOf(login);
  if (!login || !session || !(await isNewVm(host))) return;
  const key = JSON.stringify([login.vmId, login.address, login.port]);
  if (!boots().has(key)) boots().set(key, awaitLogin(host, session));
  await boots().get(key);
}

/** True if the host's VM exists, and the stack has never used that VM. */
export async function isNewVm({ resource }: SshHost): Promise<boolean> {
  const id = await valueIfKnown(resource?.id);
  if (!id) return false;
  const [scripts, engines] = await Promise.all([recordedVariables(), recordedEngines()]);
  return !scripts.some(({ MACHINE }) => MACHINE === id) && !engines.some(({ vmId }) => vmId === id);
}

/** Only warns at the end, because the command provider may log in where the program ssh cannot. */
async function awaitLogin(host: SshHost, session: Session): Promise<void> {
  const { bootSec = DEFAULT_BOOT_SEC, name = session.login.address } = host;
  const end = Date.now() + bootSec * 1000;
  let failure = await tryLogin(session);
  while (failure && Date.now() < end) {
    await setTimeout(PAUSE_MS);
    failure = await tryLogin(session);
  }
  if (!failure) return;
  const warning =
    `the new VM ${name} has not answered within ${bootSec} s: ${failure.message}\n` +
    "Check its firewall and its host key. If the VM boots slowly, raise bootSec of the host";
  await pulumi.log.warn(forTerminal(warning), host.resource);
}

/** Returns undefined once sshd listens. Further attempts with a denied key would get us shut out. */
async function tryLogin(session: Session): Promise<LoginError | undefined> {
  session.forgetFailure();
  const failure = await session.failure();
  const isDenied = failure?.response.kind === "denied" && !failure.response.isOfJump;
  // The VM may still be adding the user's key.
  if (isDenied) session.forgetFailure();
  return isDenied ? undefined : failure;
}
