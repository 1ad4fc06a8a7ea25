import {
  type Finding,
  nodeId,
  problem,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import { observe } from "../../hosts/observe.ts";
import { driverOf } from "../../network/drivers/drivers.ts";
import { type EnvironmentContext, type EnvironmentHost, upWithRefreshCommand } from "./context.ts";
import { findingsOrSkipped } from "./unseen.ts";

export const networkFaults = (
  context: EnvironmentContext,
  host: EnvironmentHost,
  name: string,
): Promise<Finding[]> => findingsOrSkipped(host, faultsOf(context, host, name));

async function faultsOf(
  context: EnvironmentContext,
  host: EnvironmentHost,
  name: string,
): Promise<Finding[]> {
  const network = (await observe(host.session).networks()).get(name);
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
}
