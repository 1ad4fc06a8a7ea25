import { requireRunningContainer } from "../../hosts/required.ts";
import type { HostSession } from "../../hosts/session.ts";

/**
 * How long to retry a published port. A service without a health check may still be starting after
 * `pulumi up` has finished.
 */
export const STARTING_MS = 10_000;

const LOOPBACKS: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "::1" };

/** Returns where a container's host reaches a TCP port of the container, if the port is published. */
export async function publishedPortOf(
  session: HostSession,
  container: string,
  port: number,
): Promise<{ address: string; hostPort: string } | undefined> {
  const { published } = await requireRunningContainer(session, container);
  const mapping = new RegExp(`^(.*):(\\d+)->${port}/tcp$`);
  const [, bound, hostPort = ""] = published.flatMap((text) => mapping.exec(text) ?? []);
  return bound === undefined ? undefined : { address: LOOPBACKS[bound] ?? bound, hostPort };
}
