import type * as pulumi from "@pulumi/pulumi";
import { whenBooted } from "../../host-script/boot.ts";
import type { SshHost } from "../../host-script/host.ts";
import { sshShell } from "../../host-script/hostShell.ts";
import { sshOptionsOf } from "../../host-script/sshOptionsOf.ts";
import { awaitsItsVm } from "../../host-script/vm.ts";
import { Engine } from "../../lib/pulumi/engine.ts";
import { providerEnvironment } from "../../lib/pulumi/engineShell.ts";
import { connection, valueIfKnown } from "../../lib/pulumi/sdk.ts";
import { causeOf } from "../../lib/util/userError.ts";
import type { Answer } from "./manager.ts";

// Asks hosts directly over SSH, because a manager without services has no Docker provider.

/** Returns undefined if the host does not exist yet. */
async function shellOn(host: SshHost) {
  const { host: address, user = "root", port = 22 } = host.connection;
  const options = sshOptionsOf(host);
  const login = await valueIfKnown({ address, user, port, options, slowness: host.slowness });
  if (!login || !connection() || (await awaitsItsVm(host))) return undefined;
  await whenBooted(host);
  // A shared connection from before the engine's installation would lack the group docker.
  const shell = sshShell(login, ["-o", "ControlPath=none", ...login.options]);
  return { ...shell, environment: {}, isSecret: false, isRemote: true, slowness: login.slowness };
}

export async function engineOnHost(
  component: pulumi.Resource,
  host: SshHost,
): Promise<Engine | undefined> {
  const shell = await shellOn(host);
  return shell && new Engine(shell, await providerEnvironment(component));
}

export async function membershipOf(component: pulumi.Resource, host: SshHost): Promise<Answer> {
  const engine = await engineOnHost(component, host);
  return engine?.swarm().catch((error) => new Error(causeOf(error)));
}
