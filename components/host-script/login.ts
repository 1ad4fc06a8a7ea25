import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import type { SshHost } from "./host.ts";
import { type HostShell, sshShell } from "./hostShell.ts";
import type { Login } from "./lastRun.ts";
import { privateFolder } from "./privateFolder.ts";
import { loginProblem, type SshJump, sshOptions } from "./sshOptions.ts";
import { awaitsItsVm } from "./vm.ts";

/**
 * Calls the callback `use` with a shell that runs the ssh program with the login of a command
 * provider connection. The provider itself can only run commands as resources. ssh reads keys only
 * from files, so the keys are written to a private folder, which is removed when the callback
 * finishes or reports the login by calling `loggedIn`.
 */
export async function withLogin<T>(
  login: Login,
  slowness: number,
  use: (shell: HostShell, loggedIn: () => void) => Promise<T>,
): Promise<T> {
  const { path: folder, remove } = await privateFolder("dockernet-login-");
  const write = async (name: string, text: string, mode: number) => {
    await writeFile(join(folder, name), `${text.trimEnd()}\n`, { mode });
    return join(folder, name);
  };
  const targetOf = async (
    name: string,
    { host, user = "root", port = 22, hostKey, privateKey }: Login,
  ) => {
    const keyFile = privateKey === undefined ? undefined : await write(name, privateKey, 0o600);
    const target: SshJump = { address: host, user, port, hostKey, keyFile, slowness };
    const problem = loginProblem(target);
    if (problem) throw new Error(problem);
    return target;
  };
  try {
    const target = await targetOf("key", login);
    const options = sshOptions({
      ...target,
      jump: login.proxy && (await targetOf("jump-key", login.proxy)),
    });
    const secret = login.privateKeyPassword ?? login.password;
    const environment = {
      ...(login.agentSocketPath !== undefined && { SSH_AUTH_SOCK: login.agentSocketPath }),
      ...(secret !== undefined && {
        SSH_ASKPASS: await write("askpass", '#!/bin/sh\nprintf "%s\\n" "$DOCKERNET_SECRET"', 0o700),
        SSH_ASKPASS_REQUIRE: "force",
        DOCKERNET_SECRET: secret,
      }),
    };
    // Disable SSH connection sharing, because a shared connection would outlive the Pulumi run.
    const overrides = ["-o", "ControlPath=none"];
    if (secret !== undefined) overrides.push("-o", "BatchMode=no");
    return await use({ ...sshShell(target, [...overrides, ...options]), environment }, remove);
  } finally {
    remove();
  }
}

/** Returns undefined in a preview if the host does not exist yet. */
export async function loginOf(host: SshHost): Promise<Login | undefined> {
  const known = await valueIfKnown({ login: host.connection, jump: host.jump });
  if (!known || (await awaitsItsVm(host))) return undefined;
  const { login, jump } = known;
  return jump ? { ...login, proxy: { ...jump, host: jump.address } } : login;
}
