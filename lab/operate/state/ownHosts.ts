import type { HostAccess } from "../../../stacks/settings/access.ts";
import { parseHosts } from "../../../stacks/settings/config.ts";
import { accessToOwn, ownHost } from "../../../stacks/settings/hosts.ts";

/** The user's own hosts in the settings of an environment. */
export interface OwnHosts {
  readonly hosts: Readonly<Record<string, HostAccess>>;
  /** Hosts whose SSH login cannot work, with the reason. */
  readonly unseen: readonly string[];
}

/**
 * Reads the setting `hosts`, and leaves out hosts marked as gone. Throws if the setting is wrong.
 */
export function ownHosts(setting: string | undefined): OwnHosts {
  const hosts: Record<string, HostAccess> = {};
  const unseen: string[] = [];
  for (const host of parseHosts(setting).filter(({ gone }) => !gone)) {
    try {
      hosts[host.name] = accessToOwn(ownHost(host));
    } catch (error) {
      unseen.push(`${host.name}: ${(error as Error).message}`);
    }
  }
  return { hosts, unseen };
}
