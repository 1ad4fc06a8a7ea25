import { hostId, hostOf, problem } from "../../../../components/internal/index.ts";
import { fromHost } from "../../../../stacks/checks/fields.ts";
import type { TopologyNode } from "../../../../stacks/topology/topology.ts";
import { dnatRulesOfPort } from "../../../hosts/firewall/needed.ts";
import { listeners } from "../../../hosts/listeners.ts";
import { observe } from "../../../hosts/observe.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import { probeTcpFrom } from "../../../verify/checks/kinds/tcp.ts";
import {
  type EnvironmentContext,
  type EnvironmentHost,
  upWithRefreshCommand,
} from "../../../verify/findings/context.ts";
import { hostFaults } from "../../../verify/findings/host.ts";
import {
  containersPublishingPort,
  expectedPortPublishers,
  portFaults,
} from "../../../verify/findings/port.ts";
import { withTrafficFaults } from "../../../verify/findings/traffic.ts";
import { labelled } from "../../terminal/table.ts";
import type { Finder } from "../finder.ts";
import { type Explanation, explanation, faultRows } from "../format.ts";

/**
 * Finds a port given as `PORT` or `ADDRESS:PORT`. Picks the first host on which the environment
 * uses the port, or simply the first host if the environment does not use the port.
 */
export const findPort: Finder = async (context, hosts, name) => {
  const [, digits] = /^(?:(?:\d+\.){3}\d+:)?(\d{1,5})$/.exec(name) ?? [];
  if (digits === undefined) return undefined;
  const port = Number(digits);
  const nodeOn = ({ on }: EnvironmentHost) =>
    context.outputs.topology.nodes.find(
      ({ id, kind, facts }) => kind === "port" && facts.port === digits && hostOf(id) === on,
    );
  const host =
    hosts.find((each) => nodeOn(each) ?? hostNetworkListeners(context, each, port)[0]) ?? hosts[0];
  if (!host) return undefined;
  const id = nodeOn(host)?.id;
  return { name, id, explain: () => explainPort(context, host, port, id) };
};

async function explainPort(
  context: EnvironmentContext,
  host: EnvironmentHost,
  port: number,
  id = "",
): Promise<Explanation> {
  const unseen = await hostFaults(host);
  if (unseen.length > 0)
    return explanation(unseen, `port ${port} of ${host.name}`, labelled(faultRows(unseen)));
  const [containers, programs, firewall] = await Promise.all([
    containersPublishingPort(host, port),
    ignoreProbeError(listeners(host.session, port)),
    observe(host.session).firewall(),
  ]);
  const [first] = containers;
  const meant = expectedPortPublishers(context, host, port);
  const shared = hostNetworkListeners(context, host, port);
  const dnat = firewall ? dnatRulesOfPort(firewall, String(port)) : [];
  const at =
    first?.address === undefined || first.address === "0.0.0.0" ? "127.0.0.1" : first.address;
  const rows = containers.map(({ address, container, inside }) => [
    "leads to",
    `${inside} of the container ${container.name}, from ${address}:${port}`,
  ]);
  if (containers.length === 0) rows.push(["leads to", "no container"]);
  for (const { outside, container, inside } of meant)
    rows.push(["expected", `${outside} leads to ${inside} of ${container}`]);
  for (const { name } of shared)
    rows.push(["expected", `${name} listens on this port directly, as it uses the host's network`]);
  rows.push(["listens", programs ? programs.join(", ") || "no process" : "unknown: ss failed"]);
  for (const { text } of dnat) rows.push(["rule", text]);
  if (!firewall && first !== undefined) rows.push(["rule", "only root can list firewall rules"]);
  const portState = await probeTcpFrom(() => host.session, fromHost(host.on), at, port);
  rows.push(["TCP probe", `${at}:${port} is ${portState}`]);
  const noListener = `no process listens on port ${port}, which the lab publishes for ${meant[0]?.container}`;
  const missing =
    meant.length > 0 && programs?.length === 0
      ? [problem("port-listener", noListener, upWithRefreshCommand(context))]
      : [];
  const faults = await withTrafficFaults(context, id, [
    ...missing,
    ...(await portFaults(context, host, port)),
  ]);
  const status = first
    ? `is published for ${first.container.name}`
    : "is not published for any container";
  return explanation(
    faults,
    `port ${port} of ${host.name} ${status}`,
    labelled([...rows, ...faultRows(faults)]),
  );
}

/** Returns the containers that use the host's network (`--network host`) and listen on `port`. */
const hostNetworkListeners = (
  { outputs: { topology } }: EnvironmentContext,
  { on }: EnvironmentHost,
  port: number,
): TopologyNode[] =>
  topology.nodes.filter(
    ({ id, facts }) =>
      facts.listens === `${port}/tcp` &&
      topology.links.some(
        ({ kind, from, to }) => kind === "shares" && from === id && to === hostId(on),
      ),
  );
