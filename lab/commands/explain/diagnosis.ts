import { needsRoot } from "../../hosts/netnsExec.ts";
import { observe } from "../../hosts/observe.ts";
import type { Diagnosis } from "../../network/diagnosis/reach.ts";
import type { Inventory } from "../../network/inventory.ts";
import { describeHop } from "../../network/trace/objects.ts";
import { labelOf, type Path } from "../../network/trace/path.ts";
import { labelled } from "../terminal/table.ts";
import { type Explanation, explanation, faultRows, picture } from "./format.ts";

export async function explainDiagnosis(
  inventory: Inventory,
  from: string,
  to: string,
  { paths, rows, faults, loss, untested: doubts }: Diagnosis,
): Promise<Explanation> {
  const hops = paths.flatMap((path, index) => [
    ...(index > 0
      ? [
          [
            "docker-proxy",
            `accepts the connection, and opens one to ${path.flow.destination}:${path.flow.port}`,
          ],
        ]
      : []),
    ...hopRows(path),
  ]);
  const beyond =
    paths[0]?.flow.protocol === "icmp"
      ? "any port (ask with :PORT)"
      : "what the server answers (TLS, login, HTTP)";
  const untested =
    faults.length === 0 ? [...doubts, beyond, "loss that is rare or comes later"] : undefined;
  const all = [
    ...rows,
    ...faultRows(faults),
    ...(untested ? [["not tested", untested.join("; ")]] : []),
    ...(await unseenRows(inventory)),
  ];
  const lost = loss && {
    last: loss.last && labelOf(loss.last),
    next: loss.next && labelOf(loss.next),
    reply: loss.isReply,
  };
  return {
    ...explanation(faults, `from ${from} to ${to}`, picture(hops), labelled(all)),
    lost,
    untested,
  };
}

export const hopRows = ({ hops }: Path): string[][] =>
  hops.map((hop) => [labelOf(hop), describeHop(hop)]);

/**
 * A row that lists what a non-root user cannot inspect of the environment on this host; none for
 * root.
 */
export async function unseenRows({
  here,
  hosts,
}: Pick<Inventory, "here" | "hosts">): Promise<string[][]> {
  const { session } = here;
  if (!hosts.includes(here) || !needsRoot(session)) return [];
  const namespaces =
    (await observe(session).namespaces()).length > 0 ? " and the network namespaces" : "";
  return [["not probed", `the firewall's rules${namespaces}: needs root`]];
}
