import {
  type FactScript,
  type Facts,
  readFacts,
  shellScript,
} from "../../components/internal/index.ts";
import type { HostSession } from "./session.ts";

/**
 * Runs scripts on a host and returns the facts that they print, cached for the session. Returns
 * undefined if the host does not respond.
 */
export async function factsOn(
  session: HostSession,
  ...scripts: readonly FactScript[]
): Promise<Facts | undefined> {
  const printed = await session.readOrUndefined(["sh", "-c", shellScript(scripts)]);
  return printed === undefined ? undefined : readFacts(printed);
}

export const FACTS_SCRIPT = new URL("facts.sh", import.meta.url);
export const IMAGE_FACTS: FactScript = { script: FACTS_SCRIPT, call: "images" };
/**
 * The script call that prints facts about the Docker engine only, without the host's system facts.
 */
export const ENGINE_FACTS: FactScript = { script: FACTS_SCRIPT, call: "engine" };
