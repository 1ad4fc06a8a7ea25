import * as pulumi from "@pulumi/pulumi";
import { logWarning } from "../../internal/pulumi/log.ts";
import { probesOn } from "../../internal/pulumi/probing.ts";
import { perRun, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { readFacts, shellScript } from "../../internal/shell/facts.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { type Finding, findingsInWords, withHostInFixes } from "../../internal/util/finding.ts";
import type { SshHost } from "../machines/host.ts";
import { askHost } from "./ask.ts";
import { checkOnce } from "./checkOnce.ts";

// Counts the logins that a preview plans for each host, and compares them with the host's rate limit.

/** `ufw limit` refuses the sixth connection within 30 s. */
const ALLOWED_LOGINS = 5;
/** `pulumi up` runs the program for the preview and for the update, with a session each. */
const OWN_LOGINS = 2;

/** The logins of each host, by what needs them. */
const plans = perRun(() => new Map<string, Map<string, number>>());

/**
 * Notes that the update will log in `count` times for `purpose`. Throws in a preview if the host's
 * firewall would refuse that many logins.
 */
export async function planLogins(host: SshHost, purpose: string, count: number): Promise<void> {
  if (!pulumi.runtime.isDryRun() || host.gone) return;
  const { host: address, port = 22 } = host.connection;
  const known = await valueIfKnown({ address, port });
  if (!known) return;
  const endpoint = `${known.address}:${known.port}`;
  const plan = plans().get(endpoint) ?? new Map<string, number>();
  plans().set(endpoint, plan.set(purpose, count));
  const total = [...plan.values()].reduce((sum, each) => sum + each, OWN_LOGINS);
  if (total <= ALLOWED_LOGINS || !probesOn()) return;

  await checkOnce(`limit ${endpoint}`, async () => {
    const name = host.name ?? known.address;
    const limit = await rateLimitOf(host);
    if (!limit) return undefined;
    const message = forTerminal(
      `this update needs more than ${ALLOWED_LOGINS} logins to ${name}\n` +
        findingsInWords(withHostInFixes(name, [limit])),
    );
    if (limit.level === "problem") return message;
    await logWarning(message);
    return undefined;
  });
}

/** Returns undefined also if the rules cannot be read, because a limit loses nothing but time. */
async function rateLimitOf(host: SshHost): Promise<Finding | undefined> {
  // Most runs do not need the parsers of firewall rules, which are slow to load.
  const { FIREWALL_FACTS, readFirewall } = await import("../firewall/read.ts");
  const { loginLimit, parseSshConnection } = await import("../firewall/loginLimit.ts");
  const [rules, variable] = await Promise.all([
    askHost(host, shellScript([FIREWALL_FACTS])),
    // sudo removes the variable.
    askHost({ ...host, sudo: false }, "printenv SSH_CONNECTION"),
  ]);
  if (typeof rules !== "string" || typeof variable !== "string") return undefined;
  const firewall = readFirewall(readFacts(rules));
  const login = parseSshConnection(variable);
  return firewall && login && loginLimit(firewall, login);
}
