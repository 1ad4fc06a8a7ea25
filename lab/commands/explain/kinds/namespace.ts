import { nodeId } from "../../../../components/internal/index.ts";
import { formatInterfaceState, vethPeerNamespaces } from "../../../hosts/interfaces.ts";
import { netnsExec } from "../../../hosts/netnsExec.ts";
import { observe } from "../../../hosts/observe.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import { routesOf } from "../../../hosts/routes.ts";
import type { EnvironmentContext, EnvironmentHost } from "../../../verify/findings/context.ts";
import { expectedVethEnds } from "../../../verify/findings/expected.ts";
import { namespaceFaults } from "../../../verify/findings/namespace.ts";
import { withTrafficFaults } from "../../../verify/findings/traffic.ts";
import { labelled } from "../../terminal/table.ts";
import { finderOnHosts } from "../finder.ts";
import { type Explanation, explanation, faultRows } from "../format.ts";

export const findNamespace = finderOnHosts("namespace", async (context, host, names) => {
  const existing = await observe(host.session).namespaces();
  const name = names.find((each) => existing.includes(each));
  if (name === undefined) return undefined;
  return {
    name,
    id: nodeId("namespace", name, host.on),
    explain: () => explainNamespace(context, host, name),
  };
});

async function explainNamespace(
  context: EnvironmentContext,
  host: EnvironmentHost,
  namespace: string,
): Promise<Explanation> {
  const { name: on, session } = host;
  const inside = netnsExec(namespace);
  const interfaces = await observe(session).inside(namespace);
  // Every network namespace has a loopback interface, so no interfaces means that the namespace is
  // gone.
  const isGone = interfaces.length === 0;
  const routes = isGone ? [] : await ignoreProbeError(routesOf(session, inside));
  const far = isGone ? new Map<string, string>() : await vethPeerNamespaces(session, inside);
  const ends = expectedVethEnds(context.outputs.topology, namespace, host.on) ?? [];
  const rows = interfaces.map((each) => {
    const where = far.get(each.name);
    const other =
      ends.find((end) => end.interface === each.name)?.other.interface ??
      `interface number ${each.peer}`;
    const peerText =
      where === undefined ? "" : `, whose other end is ${other} in the namespace ${where}`;
    return ["interface", `${formatInterfaceState(each)}${peerText}`];
  });
  const faults = await withTrafficFaults(
    context,
    nodeId("namespace", namespace, host.on),
    await namespaceFaults(context, host, namespace),
  );
  return explanation(
    faults,
    `${namespace} is a network namespace on ${on}: a network stack of its own`,
    labelled([
      ...rows,
      ["routes", routes ? routes.join("\n") || "none" : "unknown: ip route failed"],
      ...faultRows(faults),
    ]),
  );
}
