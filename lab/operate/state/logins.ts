import type { HostAccess } from "../../../stacks/settings/access.ts";
import { parseHosts } from "../../../stacks/settings/config.ts";
import { accessToOwn, type OwnHost, ownHost } from "../../../stacks/settings/hosts.ts";
import { LabError } from "../../hosts/errors.ts";
import { readSettingsFile } from "./settingsFile.ts";

type Hosts = Readonly<Record<string, HostAccess>>;

/** Settings with a problem are left out, because the program reports it. */
function ifValid<T>(read: () => T[]): T[] {
  try {
    return read();
  } catch {
    return [];
  }
}

const listedHosts = (environment: string) =>
  ifValid(() => parseHosts(readSettingsFile(environment)?.values.hosts));

/** The user's hosts in the settings, without those that are gone. */
export const hostsOfSettings = (environment: string): OwnHost[] =>
  listedHosts(environment).flatMap((settings) =>
    settings.gone ? [] : ifValid(() => [ownHost(settings)]),
  );

export const goneHosts = (environment: string): string[] =>
  listedHosts(environment).flatMap(({ name, gone }) => (gone ? name : []));

/**
 * The hosts of the last `up`, with the logins that the settings have now. A changed address may be
 * a different machine.
 */
export function withLogins(environment: string, recorded: Hosts): Hosts {
  if (Object.keys(recorded).length === 0) return recorded;
  const current = hostsOfSettings(environment).flatMap((host) => {
    const last = recorded[host.name];
    if (last?.address !== host.ssh.address) return [];
    return [
      [
        host.name,
        { ...accessToOwn(host), ...(last.identity !== undefined && { identity: last.identity }) },
      ],
    ];
  });
  return { ...recorded, ...Object.fromEntries(current) };
}

/**
 * Refuses what Pulumi does at the addresses in its state, such as a refresh, while hosts with the
 * same key have others.
 */
export function refuseMoved(environment: string, recorded: Hosts): void {
  const moved = hostsOfSettings(environment).flatMap(({ name, hostKey, ssh: { address } }) => {
    const last = recorded[name];
    const isSame = last?.hostKey.split(" ")[1] === hostKey.split(" ")[1];
    return last && isSame && last.address !== address
      ? `${name} from ${last.address} to ${address}`
      : [];
  });
  if (moved.length > 0) {
    throw new LabError(
      `the state has old addresses: ${moved.join(", ")}. First run: npx pulumi up -s ${environment}`,
    );
  }
}
