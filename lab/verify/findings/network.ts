import {
  type Finding,
  nodeId,
  problem,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import { driverOf } from "../../network/drivers/drivers.ts";
import { upWithRefreshCommand } from "./context.ts";
import { skippingUnseen } from "./unseen.ts";

export const networkFaults = skippingUnseen(async (context, host, name) => {
  const network = (await host.session.networks()).get(name);
  if (!network) {
    return [
      problem(
        "network-missing",
        `there is no network ${name} on ${host.name}`,
        upWithRefreshCommand(context),
      ),
    ];
  }
  const { findings } = driverOf(network);
  if (!findings) return [];
  const node = context.outputs.topology.nodes.find(
    ({ id }) => id === nodeId("network", name, host.on),
  );
  const subnet = network.subnets.join(", ");
  const expected = node?.facts.subnet;
  const subnetFaults: Finding[] = [];
  if (expected !== undefined && expected !== subnet) {
    const what = `the network ${name} has the subnet ${subnet}, but the state says ${expected}`;
    subnetFaults.push(problem("network-block", what, upWithRefreshCommand(context)));
  }
  const driverFaults = withHostInFixes(host.on, await findings(host, network));
  return [...subnetFaults, ...driverFaults];
});
