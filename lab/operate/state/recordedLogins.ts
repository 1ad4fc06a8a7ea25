import { isDeepStrictEqual } from "node:util";
import { dialLimits } from "../../../components/host/index.ts";
import {
  asSecret,
  DOCKER_PROVIDER,
  nameOf,
  REMOTE_COMMAND,
  revealed,
  type StoredResource,
  sshOptions,
  type Values,
} from "../../../components/internal/index.ts";
import { accessToOwnHost, type OwnHost } from "../../../stacks/settings/hosts.ts";
import { editState } from "./editState.ts";
import { hostsOfSettings } from "./logins.ts";

// `pulumi refresh` and `pulumi destroy` do not run the program, so they use the SSH logins recorded
// in the state. Those logins go stale, because Lima and Vagrant VMs get a new port or key at each
// restart. Pulumi has no command that changes a resource's inputs without running the program, so
// this module edits the state directly.

/**
 * The `pulumi` command before which the SSH logins in the state are updated. For a refresh, remote
 * command resources keep their old logins, so that the next update sees a change and reruns the
 * commands on what may be a new host.
 */
export type LoginPurpose = "refresh" | "destroy";

/** Copies the SSH logins from the settings into a stack's Pulumi state, where the two differ. */
export async function adoptLogins(stack: string, use: LoginPurpose): Promise<void> {
  const hosts = hostsOfSettings(stack.split("/").at(-1) ?? stack);
  if (hosts.length === 0) return;
  await editState(
    stack,
    "the logins in the state could not be compared with the settings",
    (resources) => withLoginsOf(hosts, resources, use),
  );
}

export const withLoginsOf = (
  hosts: readonly OwnHost[],
  resources: readonly StoredResource[],
  use: LoginPurpose,
): StoredResource[] =>
  resources.map((resource) => {
    const name = nameOf(resource);
    const { type, inputs, outputs } = resource;
    const isScript = type === REMOTE_COMMAND && use === "destroy";
    const host = hosts.find((each) =>
      isScript ? name.endsWith(`@${each.name}`) : name === each.name,
    );
    if (!host || !(isScript || type === DOCKER_PROVIDER)) return resource;
    const loginOf = isScript ? scriptLogin : engineLogin;
    const change = (values: Values) => ({ ...values, ...loginOf(host, values) });
    return {
      ...resource,
      ...(inputs && { inputs: change(inputs) }),
      ...(outputs && { outputs: change(outputs) }),
    };
  });

/** Returns the inputs that give a RemoteEngine's Docker provider the host's current SSH login. */
function engineLogin(own: OwnHost, { host }: Values): Values {
  const { address, user, port } = own.ssh;
  if (typeof host !== "string" || !host.includes(`@${address}:`)) return {};
  return {
    host: `ssh://${encodeURI(user)}@${address}:${port}`,
    sshOpts: JSON.stringify(sshOptions(accessToOwnHost(own))),
  };
}

/** Returns the inputs that give a HostScript's remote command the host's current SSH login. */
function scriptLogin({ ssh, hostKey, privateKey, jump, sudo }: OwnHost, values: Values): Values {
  const recorded = revealed(values.connection) as Values | undefined;
  if (recorded?.host !== ssh.address || typeof values.delete !== "string") return {};
  const { address: host, keyFile: _, ...login } = jump ?? {};
  const proxy = jump && {
    ...dialLimits(),
    ...(recorded.proxy as Values),
    privateKey: undefined,
    host,
    ...login,
  };
  const current = JSON.stringify({
    ...recorded,
    user: ssh.user,
    port: ssh.port,
    hostKey,
    privateKey,
    proxy,
  });
  return {
    delete: values.delete.replace(/^(sudo -n )?/, sudo ? "sudo -n " : ""),
    ...(!isDeepStrictEqual(JSON.parse(current), recorded) && {
      connection: asSecret(JSON.parse(current)),
    }),
  };
}
