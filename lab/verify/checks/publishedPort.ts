import { addressOnHost } from "../../../components/reachability/index.ts";
import { requireRunningContainer } from "../../hosts/required.ts";
import type { HostSession } from "../../hosts/session.ts";

/** Returns where a container's host reaches a TCP port of the container, if the port is published. */
export async function publishedPortOf(
  session: HostSession,
  container: string,
  port: number,
): Promise<{ address: string; hostPort: string } | undefined> {
  const { published } = await requireRunningContainer(session, container);
  const mapping = new RegExp(`^(.*):(\\d+)->${port}/tcp$`);
  const [, bound, hostPort = ""] = published.flatMap((text) => mapping.exec(text) ?? []);
  return bound === undefined ? undefined : { address: addressOnHost(bound), hostPort };
}
