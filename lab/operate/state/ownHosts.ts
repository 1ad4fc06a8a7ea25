import type { HostAccess } from "../../../stacks/settings/access.ts";
import { parseHosts } from "../../../stacks/settings/config.ts";
import { accessToOwnHost, ownHost } from "../../../stacks/settings/hosts.ts";

/** The remote hosts that the user lists in an environment's `hosts` setting. */
export interface OwnHosts {
  readonly hosts: Readonly<Record<string, HostAccess>>;
  /** The hosts whose SSH login settings are unusable, each as `NAME: reason`. */
  readonly unseen: readonly string[];
}

/**
 * Parses the `hosts` setting, and skips hosts marked `gone: true`. Throws if the setting is
 * invalid.
 */
export function ownHosts(setting: string | undefined): OwnHosts {
  const hosts: Record<string, HostAccess> = {};
  const unseen: string[] = [];
  for (const host of parseHosts(setting).filter(({ gone }) => !gone)) {
    try {
      hosts[host.name] = accessToOwnHost(ownHost(host));
    } catch (error) {
      unseen.push(`${host.name}: ${(error as Error).message}`);
    }
  }
  return { hosts, unseen };
}
