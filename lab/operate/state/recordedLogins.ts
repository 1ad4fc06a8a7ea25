import { isDeepStrictEqual } from "node:util";
import { dialLimits } from "../../../components/host-script/dialLimits.ts";
import { sshOptions } from "../../../components/host-script/sshOptions.ts";
import { accessToOwn, type OwnHost } from "../../../stacks/settings/hosts.ts";
import { editState } from "./editState.ts";
import { hostsOfSettings } from "./logins.ts";
import { nameOf, SIGNATURE } from "./stackExport.ts";

// A refresh and a destroy do not run the program, so they log in as the state says. Virtual
// machines of Lima and Vagrant have another port or key after each restart, and Pulumi has no
// command that changes a resource's inputs without running it.

type Values = Record<string, unknown>;

interface Recorded {
  readonly urn: string;
  readonly type: string;
  readonly inputs?: Values;
  readonly outputs?: Values;
}

/**
 * Which logins a command uses. Scripts keep theirs for a refresh, so that the next update runs them
 * again: the host may be new.
 */
export type LoginPurpose = "refresh" | "destroy";

/** Writes the logins of the settings into the state of a stack, where they differ. */
export async function adoptLogins(stack: string, use: LoginPurpose): Promise<void> {
  const hosts = hostsOfSettings(stack.split("/").at(-1) ?? stack);
  if (hosts.length === 0) return;
  await editState<Recorded>(
    stack,
    "the logins in the state could not be compared with the settings",
    (resources) => withLoginsOf(hosts, resources, use),
  );
}

export const withLoginsOf = (
  hosts: readonly OwnHost[],
  resources: readonly Recorded[],
  use: LoginPurpose,
): Recorded[] =>
  resources.map((resource) => {
    const [name, { type, inputs, outputs }] = [nameOf(resource), resource];
    const isScript = type === "command:remote:Command" && use === "destroy";
    const host = hosts.find((each) =>
      isScript ? name.endsWith(`@${each.name}`) : name === each.name,
    );
    if (!host || !(isScript || type === "pulumi:providers:docker")) return resource;
    const change = (values: Values) => ({
      ...values,
      ...(isScript ? scriptLogin : engineLogin)(host, values),
    });
    return {
      ...resource,
      ...(inputs && { inputs: change(inputs) }),
      ...(outputs && { outputs: change(outputs) }),
    };
  });

/** The inputs of RemoteEngine's provider. */
function engineLogin(own: OwnHost, { host }: Values): Values {
  const { address, user, port } = own.ssh;
  if (typeof host !== "string" || !host.includes(`@${address}:`)) return {};
  return {
    host: `ssh://${encodeURI(user)}@${address}:${port}`,
    sshOpts: JSON.stringify(sshOptions(accessToOwn(own))),
  };
}

/** The inputs of a HostScript's command. */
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
      connection: { [SIGNATURE]: SECRET, plaintext: current },
    }),
  };
}

/** The signature's value in a secret. */
const SECRET = "1b47061264138c4ac30d75fd1eb44270";

/** A value of an export with `--show-secrets`, without the wrappers of its secrets. */
const revealed = (value: unknown): unknown =>
  value === undefined
    ? undefined
    : JSON.parse(JSON.stringify(value), (_, each) =>
        each?.[SIGNATURE] === SECRET ? revealed(JSON.parse(each.plaintext)) : each,
      );
