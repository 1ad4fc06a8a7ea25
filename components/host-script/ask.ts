import { connection, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { stripControlCharacters } from "../lib/util/controlCharacters.ts";
import { errorTail } from "../lib/util/run.ts";
import { whenBooted } from "./boot.ts";
import type { Host } from "./host.ts";
import { type HostShell, LOCAL_SHELL, runScript, textOf } from "./hostShell.ts";
import { loginOf, withLogin } from "./login.ts";

/**
 * The limit is longer than a drift probe's, so that a busy host still answers. A host that is off
 * does not cost this long, because ssh gives up earlier.
 */
const TIMEOUT_MS = 30_000;

/**
 * Runs a script that only reads on a host, from the Pulumi program, and returns the output. Returns
 * undefined under Pulumi's mocks, and in a preview if the host does not exist yet.
 */
export async function askHost(host: Host, script: string): Promise<string | Error | undefined> {
  if (!connection()) return undefined;
  const runIn = async (shell: HostShell, slowness: number): Promise<string> =>
    textOf(await runScript(shell, script, { timeoutMs: Math.ceil(TIMEOUT_MS * slowness) }));
  const cause = (error: unknown): Error => new Error(stripControlCharacters(errorTail(error, 1)));
  if (host.kind === "local") return runIn(LOCAL_SHELL, 1).catch(cause);

  const login = await loginOf(host);
  if (!login) return undefined;
  await whenBooted(host);
  const slowness = (await valueIfKnown(host.slowness)) ?? 1;
  const ask = (shell: HostShell) => runIn({ ...shell, sudo: host.sudo }, slowness);
  return withLogin(login, slowness, ask).catch(cause);
}
