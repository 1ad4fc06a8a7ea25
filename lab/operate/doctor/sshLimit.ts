import {
  FIREWALL_FACTS,
  isRateLimit,
  loginLimit,
  parseSshConnection,
  readFirewall,
} from "../../../components/host/index.ts";
import {
  errorTail,
  type Facts,
  type Finding,
  readFacts,
  shellScript,
  skipped,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { accessToOwnHost } from "../../../stacks/settings/hosts.ts";
import { runWithin } from "../../hosts/overSsh.ts";
import { hostsOfSettings } from "../state/logins.ts";

const TIMEOUT_MS = 5_000;

/**
 * Reports a firewall rule on the host, such as `ufw limit`, that limits the rate of SSH logins from
 * the workstation.
 */
export async function judgeSshLimit(
  name: string,
  access: HostAccess,
  facts: Facts,
): Promise<Finding[]> {
  const firewall = readFirewall(facts);
  if (!firewall?.rules.some(isRateLimit)) return [];
  // Read SSH_CONNECTION without sudo, because sudo removes the variable from the environment.
  const asUser = { ...access, sudo: false };
  const said = await runWithin(asUser, "printenv SSH_CONNECTION", TIMEOUT_MS).catch((error) =>
    errorTail(error, 1),
  );
  const login = parseSshConnection(said);
  if (!login) {
    const what =
      `cannot tell whether a rate limit, such as ufw limit, ` +
      `applies to this login: ${JSON.stringify(said)}`;
    return [skipped("ssh-limit", what)];
  }
  const limit = loginLimit(firewall, login);
  return limit ? withHostInFixes(name, [limit]) : [];
}

/**
 * Prints a warning for each host whose firewall limits the rate of SSH logins. This check is for a
 * plain `pulumi` command, which runs without the doctor. A small update may stay below the limit,
 * so the command is allowed to continue.
 */
export async function warnOfSshLimits(environment: string): Promise<void> {
  const looks = hostsOfSettings(environment).map(async (host) => {
    const access = accessToOwnHost(host);
    // Ignore a host that does not respond over SSH, because the `pulumi` command that follows will
    // report that host.
    const script = shellScript([FIREWALL_FACTS]);
    const printed = await runWithin(access, script, TIMEOUT_MS).catch(() => "");
    const findings = await judgeSshLimit(host.name, access, readFacts(printed));
    for (const { what, why, fix, caution } of findings) {
      const lines = [`warning: ${host.name}: ${what}`];
      if (fix) lines.push(`  Reason: ${why}`, `  Fix: ${fix}`);
      if (caution) lines.push(`  Caution: ${caution}`);
      console.error(lines.join("\n"));
    }
  });
  await Promise.all(looks);
}
