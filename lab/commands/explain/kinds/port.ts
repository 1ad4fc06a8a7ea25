import { labelled } from "../../../cli/table.ts";
import { withTrafficFaults } from "../../../diagnosis/traffic.ts";
import { type Context, upAgain } from "../../../findings/context.ts";
import { hostFaults } from "../../../findings/host.ts";
import { behind, meantAt, portFaults } from "../../../findings/port.ts";
import { problem } from "../../../observe/finding.ts";
import { publishing } from "../../../observe/firewall/needed.ts";
import { listeners } from "../../../observe/listeners.ts";
import { observe } from "../../../observe/observe.ts";
import { probeTcp } from "../../../observe/probeTcp.ts";
import type { Finder } from "../finder.ts";
import { type Explanation, explanation, faultRows } from "../format.ts";

/** A port of this host, also as `ADDRESS:PORT`. */
export const findPort: Finder = async (context, hosts, name) => {
  const [, port] = /^(?:(?:\d+\.){3}\d+:)?(\d{1,5})$/.exec(name) ?? [];
  if (port === undefined || !hosts.includes(context.here)) return undefined;
  const node = context.outputs.topology.nodes.find(({ kind, facts }) => kind === "port" && facts.port === port);
  return { name, id: node?.id, explain: () => explainPort(context, Number(port), node?.id) };
};

const PATIENCE_SEC = 2;

async function explainPort(context: Context, port: number, id = ""): Promise<Explanation> {
  const { here } = context;
  const unseen = await hostFaults(here);
  if (unseen.length > 0) return explanation(unseen, `port ${port} of this host`, labelled(faultRows(unseen)));
  const [containers, programs, firewall] = await Promise.all([
    behind(here, port),
    listeners(here.session, port),
    observe(here.session).firewall(),
  ]);
  const [first] = containers;
  const meant = meantAt(context, port);
  const shared = context.outputs.topology.nodes.filter(
    ({ id, facts }) => facts.listens === `${port}/tcp` && sharing(context, id),
  );
  const dnat = firewall ? publishing(firewall, String(port)) : [];
  const at = first?.address === undefined || first.address === "0.0.0.0" ? "127.0.0.1" : first.address;
  const rows = [
    ...containers.map(({ address, container, inside }) => [
      "leads to",
      `${inside} of the container ${container.name}, from ${address}:${port}`,
    ]),
    ...(containers.length === 0 ? [["leads to", "no container"]] : []),
    ...meant.map(({ outside, container, inside }) => ["expected", `${outside} leads to ${inside} of ${container}`]),
    ...shared.map(({ name }) => ["expected", `${name} listens here itself, since it has the host's network`]),
    ["listens", programs.join(", ") || "no process"],
    ...dnat.map(({ text }) => ["rule", text]),
    ...(firewall || first === undefined ? [] : [["rule", "only root can list firewall rules"]]),
    ["TCP probe", `${at}:${port} is ${await probeTcp(at, port, PATIENCE_SEC)}`],
  ];
  const silent = `no process listens on port ${port}, which the lab publishes for ${meant[0]?.container}`;
  const missing = meant.length > 0 && programs.length === 0 ? [problem("port-listener", silent, upAgain(context))] : [];
  const faults = await withTrafficFaults(context, id, [...missing, ...(await portFaults(context, port))]);
  return explanation(
    faults,
    `port ${port} of this host ${first ? `is published for ${first.container.name}` : "is not published for any container"}`,
    labelled([...rows, ...faultRows(faults)]),
  );
}

const sharing = ({ outputs: { topology } }: Context, id: string): boolean =>
  topology.links.some(({ kind, from }) => kind === "shares" && from === id);
