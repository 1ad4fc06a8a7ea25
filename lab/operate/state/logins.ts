import type { HostAccess } from "../../../stacks/settings/access.ts";
import { parseHosts } from "../../../stacks/settings/config.ts";
import { accessToOwnHost, type OwnHost, ownHost } from "../../../stacks/settings/hosts.ts";
import { LabError } from "../../hosts/errors.ts";
import { readSettingsFile } from "./settingsFile.ts";

type Hosts = Readonly<Record<string, HostAccess>>;

/**
 * Calls `read`, which parses a list from the settings, and returns an empty list if it throws. The
 * Pulumi program reports invalid settings later.
 */
function ifValid<T>(read: () => T[]): T[] {
  try {
    return read();
  } catch {
    return [];
  }
}

const listedHosts = (environment: string) =>
  ifValid(() => parseHosts(readSettingsFile(environment)?.values.hosts));

/** Returns the user's own hosts from the settings, except the hosts marked `gone: true`. */
export const hostsOfSettings = (environment: string): OwnHost[] =>
  listedHosts(environment)
    .filter(({ gone }) => !gone)
    .flatMap((settings) => ifValid(() => [ownHost(settings)]));

export const goneHosts = (environment: string): string[] =>
  listedHosts(environment)
    .filter(({ gone }) => gone)
    .map(({ name }) => name);

/**
 * Returns the hosts recorded by the previous update, with the SSH logins from the current settings.
 * A host whose address has changed keeps its recorded login, because the new address may belong to
 * a different machine.
 */
export function withLogins(environment: string, recorded: Hosts): Hosts {
  if (Object.keys(recorded).length === 0) return recorded;
  const current: [name: string, access: HostAccess][] = [];
  for (const host of hostsOfSettings(environment)) {
    const last = recorded[host.name];
    if (last?.address !== host.ssh.address) continue;
    const identity = last.identity !== undefined && { identity: last.identity };
    current.push([host.name, { ...accessToOwnHost(host), ...identity }]);
  }
  return { ...recorded, ...Object.fromEntries(current) };
}

/**
 * Throws if a host has the same SSH host key as in the Pulumi state but a new address in the
 * settings. Commands such as `pulumi refresh` would connect to the outdated address in the state.
 */
export function refuseMoved(environment: string, recorded: Hosts): void {
  const moved: string[] = [];
  for (const { name, hostKey, ssh } of hostsOfSettings(environment)) {
    const last = recorded[name];
    const hasSameKey = last?.hostKey.split(" ")[1] === hostKey.split(" ")[1];
    if (last && hasSameKey && last.address !== ssh.address)
      moved.push(`${name} from ${last.address} to ${ssh.address}`);
  }
  if (moved.length > 0) {
    throw new LabError(
      `the state has old addresses: ${moved.join(", ")}. ` +
        `First run: npx pulumi up -s ${environment}`,
    );
  }
}
