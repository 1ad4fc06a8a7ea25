import { fileURLToPath } from "node:url";
import type { Engine } from "../../host/engine/engine.ts";
import { errorTail, run, TimeoutError } from "../../internal/util/run.ts";

export const REGISTRY_CLIENT = fileURLToPath(new URL("registryClient.js", import.meta.url));

/** Longer than the 15 s after which an engine gives up on a registry, and says why. */
const TIMEOUT_SEC = 40;
/**
 * Engines pass every error on as text. A registry may refuse in any words, so only these errors of
 * Go's network code count as silence.
 */
const NETWORK_ERROR =
  /\b(dial|read|write|proxyconnect) (tcp|udp)|i\/o timeout|TLS handshake timeout|Client\.Timeout|timeout awaiting response|context deadline exceeded|request canceled while waiting|no such host|connection (refused|reset)|: (unexpected )?EOF\b/;
/** registryClient.js adds this note, in which a credential helper may quote a network error. */
const LOGIN_NOTE = / \(without a login, .*/;

export type RegistryAnswer =
  | { readonly kind: "found"; readonly digest: string }
  | { readonly kind: "refused" | "silent"; readonly reason: string };

/**
 * Asks for the digest that a tag has in its registry, without pulling. The engine asks, because
 * only the engine has the route, the proxy and the certificates that a pull would use.
 */
export async function askRegistry(
  { shell, environment }: Engine,
  reference: string,
): Promise<RegistryAnswer> {
  const timeoutSec = Math.ceil(TIMEOUT_SEC * (shell.slowness ?? 1));
  const input = JSON.stringify({ verb: "digest", shell, reference });
  try {
    const options = { input, env: environment, timeoutMs: 1000 * timeoutSec };
    return { kind: "found", digest: await run(process.execPath, [REGISTRY_CLIENT], options) };
  } catch (error) {
    if (error instanceof TimeoutError)
      return { kind: "silent", reason: `no answer within ${timeoutSec} s` };
    const reason = errorTail(error, 1);
    const isSilent = NETWORK_ERROR.test(reason.replace(LOGIN_NOTE, ""));
    return { kind: isSilent ? "silent" : "refused", reason };
  }
}
