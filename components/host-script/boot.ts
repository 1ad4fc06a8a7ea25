import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { asRefusal, connection, perRun, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { forTerminal } from "../lib/util/controlCharacters.ts";
import { knockWith, type Response } from "../machines/knock.ts";
import { recordedEngines } from "../machines/vmTrigger.ts";
import type { Host, SshHost } from "./host.ts";
import { type Login, recordedVariables } from "./lastRun.ts";
import { loginOf, withLogin } from "./login.ts";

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
  const [id, login] = await Promise.all([valueIfKnown(host.resource.id), loginOf(host)]);
  if (!id || !login || (await hasBeenUsed(id))) return;
  const key = JSON.stringify([id, login.host, login.port]);
  if (!boots().has(key)) boots().set(key, awaitLogin(host, login));
  await boots().get(key);
}

async function hasBeenUsed(id: string): Promise<boolean> {
  const [scripts, engines] = await Promise.all([recordedVariables(), recordedEngines()]);
  return scripts.some(({ MACHINE }) => MACHINE === id) || engines.some(({ vmId }) => vmId === id);
}

/** Only warns at the end, because the command provider may log in where the program ssh cannot. */
async function awaitLogin(host: SshHost, login: Login): Promise<void> {
  const { bootSec = DEFAULT_BOOT_SEC, name = login.host } = host;
  const slowness = (await valueIfKnown(host.slowness)) ?? 1;
  const knock = (): Promise<Response> =>
    withLogin(login, slowness, (shell) => knockWith(shell, login.host)).catch((error) => {
      throw asRefusal(error);
    });
  const end = Date.now() + bootSec * 1000;
  let response = await knock();
  while (response.kind !== "answers" && Date.now() < end) {
    await setTimeout(PAUSE_MS);
    response = await knock();
  }
  if (response.kind === "answers") return;
  const warning =
    `the new VM ${name} has not answered within ${bootSec} s: ${response.reason}\n` +
    "Check its firewall and its host key. If the VM boots slowly, raise bootSec of the host";
  await pulumi.log.warn(forTerminal(warning), host.resource);
}
