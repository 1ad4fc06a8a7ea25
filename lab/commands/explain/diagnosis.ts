import { needsRoot } from "../../hosts/netnsExec.ts";
import { observe } from "../../hosts/observe.ts";
import type { Diagnosis } from "../../network/diagnosis/reach.ts";
import type { Inventory } from "../../network/inventory.ts";
import { describeHop } from "../../network/trace/objects.ts";
import { interfaceLabel, type Path } from "../../network/trace/path.ts";
import { labelled } from "../terminal/table.ts";
import { type Explanation, explanation, faultRows, pathDiagram } from "./format.ts";

export async function explainDiagnosis(
  inventory: Inventory,
  from: string,
  to: string,
  { paths, rows, faults, loss, untested: doubts }: Diagnosis,
): Promise<Explanation> {
  const hops: string[][] = [];
  for (const [index, path] of paths.entries()) {
    if (index > 0) {
      const { destination, port } = path.flow;
      hops.push([
        "docker-proxy",
        `accepts the connection, and opens one to ${destination}:${port}`,
      ]);
    }
    hops.push(...hopRows(path));
  }
  const beyondProbe =
    paths[0]?.flow.protocol === "icmp"
      ? "any port (ask with :PORT)"
      : "what the server answers (TLS, login, HTTP)";
  const untested =
    faults.length === 0 ? [...doubts, beyondProbe, "loss that is rare or comes later"] : undefined;
  const allRows = [...rows, ...faultRows(faults)];
  if (untested) allRows.push(["not tested", untested.join("; ")]);
  allRows.push(...(await needsRootRows(inventory)));
  const lost = loss && {
    last: loss.last && interfaceLabel(loss.last),
    next: loss.next && interfaceLabel(loss.next),
    reply: loss.isReply,
  };
  return {
    ...explanation(faults, `from ${from} to ${to}`, pathDiagram(hops), labelled(allRows)),
    lost,
    untested,
  };
}

export const hopRows = ({ hops }: Path): string[][] =>
  hops.map((hop) => [interfaceLabel(hop), describeHop(hop)]);

/**
 * Returns the "not probed" row of `lab explain`, which lists what only root can inspect on the
 * workstation: firewall rules and network namespaces. Returns no row if the user is root, or if the
 * environment has nothing on the workstation.
 */
export async function needsRootRows({
  here,
  hosts,
}: Pick<Inventory, "here" | "hosts">): Promise<string[][]> {
  const { session } = here;
  if (!hosts.includes(here) || !needsRoot(session)) return [];
  const namespaces =
    (await observe(session).namespaces()).length > 0 ? " and the network namespaces" : "";
  return [["not probed", `the firewall's rules${namespaces}: needs root`]];
}
