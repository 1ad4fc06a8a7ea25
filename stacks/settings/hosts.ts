import type * as pulumi from "@pulumi/pulumi";
import type { JumpHost } from "../../components/host-script/HostScript.ts";
import { withoutKey } from "../../components/host-script/sshOptions.ts";
import { printable } from "../../toolchain/printable.ts";
import type { HostAccess } from "./access.ts";
import { expectedHostKey, type HostSettings } from "./fields.ts";
import { knownHostKey, USUAL_FILES } from "./hostKeys.ts";
import { hostLoginAdvice, type LoginStep } from "./loginAdvice.ts";
import {
  inHome,
  namedJump,
  readJumpConfig,
  readSshConfig,
  refuseUnsupported,
  type SshConfig,
} from "./sshConfig.ts";
import { configuredKey, keyFileOf, keyOfAgent, keyOfFile, type UserKey } from "./userKey.ts";

/**
 * One of the user's hosts, resolved: its settings, completed from its SSH configuration and from
 * the record of the last `up`.
 */
export interface OwnHost {
  readonly name: string;
  /**
   * Picks the name and the address of its container on an overlay. It stays when the list of hosts
   * changes.
   */
  readonly number: number;
  /** The address at which the other hosts reach it. */
  readonly address: string;
  /**
   * The SSH login. Its address may differ from the host's, for example with a VM's forwarded port.
   */
  readonly ssh: {
    readonly address: string;
    readonly user: string;
    readonly port: number;
    /** If omitted, the ssh agent is used. */
    readonly keyFile?: string;
  };
  readonly hostKey: string;
  /** The host's original address, if it has changed. */
  readonly identity?: string;
  /** If omitted, the ssh agent is used. */
  readonly privateKey?: string;
  /** The jump host through which it is reached. */
  readonly jump?: OwnJump;
  readonly sudo: boolean;
  readonly slowness: number;
  readonly gone: boolean;
}

/** A jump host whose values are all known. */
export type OwnJump = pulumi.Unwrap<JumpHost>;

/**
 * Fills in a host's settings from its ssh_config(5) and reads its key. Throws a message for the
 * user.
 */
export function ownHost(settings: HostSettings, number = 0): OwnHost {
  const { name, address, sudo, slowness, gone } = settings;
  const config =
    settings.sshConfig === undefined ? undefined : readSshConfig(inHome(settings.sshConfig), name);
  refuseUnsupported(config ?? {}, name);
  const ssh = {
    address: config?.hostname?.[0] ?? address,
    user: settings.user ?? config?.user?.[0] ?? "root",
    port: settings.port ?? Number(config?.port?.[0] ?? 22),
  };
  const lookUpHostKey = () => knownHostKey(config ?? USUAL_FILES, ssh.address, ssh.port, "hostKey");
  const hostKey =
    settings.hostKey?.replace(/[ \t]+/, " ") ??
    withAdvice(settings, "hostKeyLookup", lookUpHostKey);
  const own = { name, number, address, hostKey, sudo, slowness, gone };
  if (gone) {
    const keyFile = keyFileOf(settings.keyFile, config);
    return { ...own, ssh: { ...ssh, ...(keyFile && { keyFile }) }, privateKey: "" };
  }
  const key = withAdvice(settings, "authentication", () => userKey(settings.keyFile, config, name));
  const { keyFile, privateKey } = key;
  const jump = jumpHost(settings, config, key);
  return {
    ...own,
    ssh: { ...ssh, ...(keyFile !== undefined && { keyFile }) },
    ...(privateKey !== undefined && { privateKey }),
    ...(jump && { jump }),
  };
}

/** Runs a step, and adds to its error the settings that the user's SSH configuration suggests. */
function withAdvice<T>(settings: HostSettings, step: LoginStep, run: () => T): T {
  try {
    return run();
  } catch (error) {
    const advice = hostLoginAdvice(settings, step);
    if (!advice) throw error;
    const suggestion = printable(`${advice.cause}: ${advice.fix}`);
    throw new Error(`${(error as Error).message}\n    ${suggestion}`);
  }
}

/** How the lab command logs in to the host. */
export const accessToOwn = ({ ssh, hostKey, jump, sudo, slowness }: OwnHost): HostAccess => ({
  ...ssh,
  hostKey,
  ...(jump && { jump: withoutKey(jump) }),
  sudo,
  ...(slowness !== 1 && { slowness }),
});

/** The key of the settings, else that of sshConfig, else the ssh agent's. */
const userKey = (file: string | undefined, config: SshConfig | undefined, who: string): UserKey =>
  file !== undefined
    ? keyOfFile(file)
    : ((config && configuredKey(config, who)) ?? keyOfAgent(who, config));

/**
 * The configured jump host, completed from sshConfig's ProxyJump. Uses `fallback` if it has no key
 * of its own.
 */
function jumpHost(
  { name: host, jump, sshConfig = "" }: HostSettings,
  config: SshConfig | undefined,
  fallback: UserKey,
): OwnJump | undefined {
  const named = jump?.address === undefined && config ? namedJump(config, host) : undefined;
  if (!jump && !named) return undefined;
  const own = named && readJumpConfig(inHome(sshConfig), named, host);
  const address = jump?.address ?? own?.hostname?.[0];
  if (address === undefined) {
    throw new Error(
      `jump.address: expected an address or name, or an sshConfig that has a ProxyJump for ${host}`,
    );
  }
  const port = jump?.port ?? named?.port ?? Number(own?.port?.[0] ?? 22);
  const hostKey = jump?.hostKey ?? (own && knownHostKey(own, address, port, "jump.hostKey"));
  if (hostKey === undefined) {
    throw new Error(`jump.hostKey: ${expectedHostKey("jump host")}`);
  }
  const user = jump?.user ?? named?.user ?? own?.user?.[0] ?? "root";
  return {
    address,
    user,
    port,
    hostKey,
    ...jumpKey(jump?.keyFile, own, `jump host ${address}`, fallback),
  };
}

function jumpKey(
  file: string | undefined,
  config: SshConfig | undefined,
  who: string,
  fallback: UserKey,
): UserKey {
  try {
    return file !== undefined
      ? keyOfFile(file)
      : ((config && configuredKey(config, who)) ?? fallback);
  } catch (error) {
    const { message } = error as Error;
    throw message.startsWith("keyFile:") ? new Error(`jump.${message}`) : error;
  }
}
