import type * as pulumi from "@pulumi/pulumi";
import type { JumpHost } from "../../components/index.ts";
import { printable, withoutPrivateKey } from "../../components/internal/index.ts";
import { expectedHostKey, type HostSettings } from "../values/fields.ts";
import type { HostAccess } from "./access.ts";
import { knownHostKey, USUAL_FILES } from "./hostKeys.ts";
import { hostLoginAdvice, type LoginStep } from "./loginAdvice.ts";
import {
  expandHomePath,
  namedJump,
  readHostConfig,
  readJumpConfig,
  refuseUnsupported,
  type SshConfig,
} from "./sshConfig.ts";
import { configuredKey, keyFileOf, keyOfAgent, keyOfFile, type UserKey } from "./userKey.ts";

/**
 * One of the user's hosts, with its settings completed from the user's SSH configuration and from
 * what the previous update recorded about the host in the Pulumi state.
 */
export interface OwnHost {
  readonly name: string;
  /**
   * The host's number, which determines the name and address of the host's overlay container. A
   * host keeps its number when other hosts are added or removed.
   */
  readonly number: number;
  /** The address at which the other hosts reach this host. */
  readonly address: string;
  /**
   * The host's SSH login. The SSH address may differ from `address`, for example if SSH goes
   * through a VM's forwarded port.
   */
  readonly ssh: {
    readonly address: string;
    readonly user: string;
    readonly port: number;
    /** The path of the private key. If omitted, the SSH agent is used. */
    readonly keyFile?: string;
  };
  readonly hostKey: string;
  /**
   * The SSH address under which dockernet first recorded the host, which remains the host's id
   * after an address change. Set only if the address has changed.
   */
  readonly identity?: string;
  /** The contents of the private key file. If omitted, the SSH agent is used. */
  readonly privateKey?: string;
  /** The jump host through which SSH connects to this host. */
  readonly jump?: OwnJump;
  readonly sudo: boolean;
  readonly slowness: number;
  readonly gone: boolean;
}

/** A jump host whose fields are plain values instead of Pulumi inputs. */
export type OwnJump = pulumi.Unwrap<JumpHost>;

/**
 * Completes a host's settings from the host's ssh_config(5) entry, and reads the private key.
 * Throws an error whose message is written for the user.
 */
export function ownHost(settings: HostSettings, number = 0): OwnHost {
  const { name, address, sudo, slowness, gone } = settings;
  const config =
    settings.sshConfig === undefined
      ? undefined
      : readHostConfig(expandHomePath(settings.sshConfig), name, address);
  refuseUnsupported(config ?? {}, name);
  const ssh = {
    address: settings.sshAddress ?? config?.hostname?.[0] ?? address,
    user: settings.user ?? config?.user?.[0] ?? "root",
    port: settings.port ?? Number(config?.port?.[0] ?? 22),
  };
  const lookUpHostKey = () => knownHostKey(config ?? USUAL_FILES, ssh.address, ssh.port, "hostKey");
  const hostKey =
    settings.hostKey?.replace(/[ \t]+/, " ") ??
    withAdvice(settings, "hostKeyLookup", lookUpHostKey);
  const common = { name, number, address, hostKey, sudo, slowness, gone };
  if (gone) {
    const keyFile = keyFileOf(settings.keyFile, config);
    return { ...common, ssh: { ...ssh, ...(keyFile && { keyFile }) }, privateKey: "" };
  }
  const key = withAdvice(settings, "authentication", () => userKey(settings.keyFile, config, name));
  const { keyFile, privateKey } = key;
  const jump = jumpHost(settings, config, key);
  return {
    ...common,
    ssh: { ...ssh, ...(keyFile !== undefined && { keyFile }) },
    ...(privateKey !== undefined && { privateKey }),
    ...(jump && { jump }),
  };
}

/**
 * Runs one step of preparing an SSH login. If the step throws, appends advice to the error: which
 * settings to add, based on the user's SSH configuration.
 */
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

/** Returns the SSH login that the `lab` command uses for one of the user's hosts. */
export const accessToOwnHost = ({ ssh, hostKey, jump, sudo, slowness }: OwnHost): HostAccess => ({
  ...ssh,
  hostKey,
  ...(jump && { jump: withoutPrivateKey(jump) }),
  sudo,
  ...(slowness !== 1 && { slowness }),
});

/**
 * Returns the key for logging in to a host: the `keyFile` setting if given, otherwise a key from
 * `sshConfig`, otherwise the SSH agent.
 */
function userKey(file: string | undefined, config: SshConfig | undefined, who: string): UserKey {
  if (file !== undefined) return keyOfFile(file);
  const fromSshConfig = config && configuredKey(config, who);
  return fromSshConfig ?? keyOfAgent(who, config);
}

/**
 * Returns a host's SSH jump host from the setting `jump`, completed from the ProxyJump in the
 * host's ssh_config file. If no key is configured for the jump host, the login uses `fallback`, the
 * key of the target host.
 */
function jumpHost(
  { name: host, jump, sshConfig = "" }: HostSettings,
  config: SshConfig | undefined,
  fallback: UserKey,
): OwnJump | undefined {
  const named = jump?.address === undefined && config ? namedJump(config, host) : undefined;
  if (!jump && !named) return undefined;
  const jumpConfig = named && readJumpConfig(expandHomePath(sshConfig), named, host);
  const address = jump?.address ?? jumpConfig?.hostname?.[0];
  if (address === undefined) {
    throw new Error(
      `jump.address: expected an address or name, or an sshConfig that has a ProxyJump for ${host}`,
    );
  }
  const port = jump?.port ?? named?.port ?? Number(jumpConfig?.port?.[0] ?? 22);
  const hostKey =
    jump?.hostKey ?? (jumpConfig && knownHostKey(jumpConfig, address, port, "jump.hostKey"));
  if (hostKey === undefined) {
    throw new Error(`jump.hostKey: ${expectedHostKey("jump host")}`);
  }
  const user = jump?.user ?? named?.user ?? jumpConfig?.user?.[0] ?? "root";
  return {
    address,
    user,
    port,
    hostKey,
    ...jumpKey(jump?.keyFile, jumpConfig, `jump host ${address}`, fallback),
  };
}

function jumpKey(
  file: string | undefined,
  config: SshConfig | undefined,
  who: string,
  fallback: UserKey,
): UserKey {
  try {
    if (file !== undefined) return keyOfFile(file);
    const fromSshConfig = config && configuredKey(config, who);
    return fromSshConfig ?? fallback;
  } catch (error) {
    const { message } = error as Error;
    throw message.startsWith("keyFile:") ? new Error(`jump.${message}`) : error;
  }
}
