import type * as pulumi from "@pulumi/pulumi";
import { sessionOf } from "../../host/access/commandLogin.ts";
import { engineLoginOf } from "../../host/access/hostSessions.ts";
import { awaitsItsVm } from "../../host/access/vm.ts";
import { Engine } from "../../host/engine/engine.ts";
import { providerEnvironment } from "../../host/engine/engineShell.ts";
import type { SshHost } from "../../host/machines/host.ts";
import { perRun } from "../../internal/pulumi/sdk.ts";
import { sshShell } from "../../internal/shell/hostShell.ts";
import type { EngineShell } from "../../internal/shell/providerShell.ts";
import { sshOptions } from "../../internal/shell/sshOptions.ts";
import type { PinnedLogin } from "../../internal/ssh/account.ts";
import type { Session } from "../../internal/ssh/session.ts";
import { cached } from "../../internal/util/objects.ts";
import { causeOf } from "../../internal/util/userError.ts";
import type { Answer } from "./manager.ts";

// Asks hosts without a Docker provider, because a manager that runs no service has none.

/** Returns undefined if the host is gone, or does not exist yet. */
export async function loginOnHost(
  component: pulumi.Resource,
  host: SshHost,
): Promise<PinnedLogin | undefined> {
  if (host.gone || (await awaitsItsVm(host))) return undefined;
  return engineLoginOf(host, await providerEnvironment(component));
}

export const sessionOnHost = async (
  component: pulumi.Resource,
  host: SshHost,
): Promise<Session | undefined> => sessionOf(await loginOnHost(component, host));

const engines = perRun(() => new Map<Session, Engine>());

/** Returns undefined if the host is gone, or does not exist yet. */
export async function engineOnHost(
  component: pulumi.Resource,
  host: SshHost,
): Promise<Engine | undefined> {
  const login = await loginOnHost(component, host);
  const session = sessionOf(login);
  if (!login || !session) return undefined;
  return cached(engines(), session, () => new Engine(engineShellFor(login), {}, session));
}

export async function membershipOf(component: pulumi.Resource, host: SshHost): Promise<Answer> {
  const engine = await engineOnHost(component, host);
  return engine?.swarm().catch((error) => new Error(causeOf(error)));
}

const engineShellFor = (login: PinnedLogin): EngineShell => ({
  ...sshShell(login, sshOptions(login)),
  slowness: login.slowness,
  environment: {},
  isSecret: false,
  isRemote: true,
});
