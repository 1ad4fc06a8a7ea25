import { probeTcp } from "../../hosts/probeTcp.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { table } from "./table.ts";

const PATIENCE_SEC = 3;

/**
 * Formats an environment's service URLs and its notes on how to connect. Marks each URL that the
 * workstation fails to connect to.
 */
export async function connectionInstructions({
  urls,
  notes = [],
  hosts,
}: Pick<Outputs, "urls" | "notes" | "hosts">): Promise<string> {
  // Don't probe hosts behind a jump host: from the workstation, the same address may lead to an
  // unrelated machine.
  const direct = Object.values(hosts).flatMap(({ address, jump }) => (jump ? [] : address));
  // Checks run on the remote host, so they miss a firewall that blocks the workstation. Probe each
  // URL from the workstation, except etcd's URLs, which a firewall should block.
  const rows = Object.entries(urls).map(async ([service, url]) => {
    const { hostname, port } = new URL(url);
    const isTried = direct.includes(hostname) && !service.startsWith("etcd-");
    const isBlocked =
      isTried && (await probeTcp(hostname, Number(port || 80), PATIENCE_SEC)) !== "open";
    return [
      service,
      isBlocked ? `${url} (no connection from here; check the firewalls on the way)` : url,
    ];
  });
  return [table(await Promise.all(rows)), ...notes].filter((part) => part !== "").join("\n\n");
}
