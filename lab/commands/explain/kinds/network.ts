import { nodeId } from "../../../../components/internal/index.ts";
import type { Network } from "../../../hosts/networks.ts";
import { driverOf } from "../../../network/drivers/drivers.ts";
import type { EnvironmentContext, EnvironmentHost } from "../../../verify/findings/context.ts";
import { networkFaults } from "../../../verify/findings/network.ts";
import { withTrafficFaults } from "../../../verify/findings/traffic.ts";
import { labelled } from "../../terminal/table.ts";
import { finderOnHosts } from "../finder.ts";
import { type Explanation, explanation, faultRows } from "../format.ts";

/** Finds a Docker network by the network's name, or by the name of its Linux bridge interface. */
export const findNetwork = finderOnHosts("network", async (context, host, names) => {
  const networks = await host.session.networks();
  const found =
    names.map((each) => networks.get(each)).find(Boolean) ??
    [...networks.values()].find(
      ({ bridge, driver }) => driver === "bridge" && names.includes(bridge),
    );
  if (!found) return undefined;
  const { name } = found;
  return {
    name,
    id: nodeId("network", name, host.on),
    explain: () => explainNetwork(context, host, found),
  };
});

async function explainNetwork(
  context: EnvironmentContext,
  host: EnvironmentHost,
  network: Network,
): Promise<Explanation> {
  const { what, look } = driverOf(network);
  const faults = await withTrafficFaults(
    context,
    nodeId("network", network.name, host.on),
    await networkFaults(context, host, network.name),
  );
  const head = `${network.name} is ${what} on ${host.name}, id ${network.id.slice(0, 12)}`;
  return look
    ? explanation(faults, head, labelled([...(await look(host, network)), ...faultRows(faults)]))
    : explanation(faults, head);
}
