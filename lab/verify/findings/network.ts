import { nodeId } from "../../../components/lib/util/nodeId.ts";
import { type Finding, onHost, problem } from "../../hosts/finding.ts";
import { observe } from "../../hosts/observe.ts";
import { driverOf } from "../../network/drivers/drivers.ts";
import { type EnvironmentContext, type EnvironmentHost, upAgain } from "./context.ts";
import { judged } from "./unseen.ts";

export const networkFaults = (
  context: EnvironmentContext,
  host: EnvironmentHost,
  name: string,
): Promise<Finding[]> => judged(host, faultsOf(context, host, name));

async function faultsOf(
  context: EnvironmentContext,
  host: EnvironmentHost,
  name: string,
): Promise<Finding[]> {
  const network = (await observe(host.session).networks()).get(name);
  if (!network) {
    return [
      problem("network-missing", `there is no network ${name} on ${host.name}`, upAgain(context)),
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
    subnetFaults.push(problem("network-block", what, upAgain(context)));
  }
  const driverFaults = onHost(host.on, await findings(host, network));
  return [...subnetFaults, ...driverFaults];
}
