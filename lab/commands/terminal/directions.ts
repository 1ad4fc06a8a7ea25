import { probeTcp } from "../../hosts/probeTcp.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { table } from "./table.ts";

const PATIENCE_SEC = 3;

/** The URLs of an environment, and its notes on how to connect. */
export async function directions({
  urls,
  notes = [],
  hosts,
}: Pick<Outputs, "urls" | "notes" | "hosts">): Promise<string> {
  // Behind a jump host, the same address may belong to a stranger.
  const direct = Object.values(hosts).flatMap(({ address, jump }) => (jump ? [] : address));
  // The checks of a lab run on its host, so they pass although a firewall keeps this one out. It
  // should keep it away from etcd.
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
