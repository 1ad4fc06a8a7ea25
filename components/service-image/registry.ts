import { fileURLToPath } from "node:url";
import type { Engine } from "../lib/pulumi/engine.ts";
import { errorTail, run, TimeoutError } from "../lib/util/run.ts";

export const REGISTRY_CLIENT = fileURLToPath(new URL("registryClient.js", import.meta.url));

/** Longer than the 15 s after which an engine gives up on a registry, and says why. */
const TIMEOUT_SEC = 40;
/** Engines pass a registry's refusal on as text, with the HTTP status 500 in many cases. */
const REFUSAL =
  /unauthorized|denied:|access denied|no basic auth|forbidden|(manifest|name) unknown|: not found|invalid reference/i;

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
    return { kind: REFUSAL.test(reason) ? "refused" : "silent", reason };
  }
}
