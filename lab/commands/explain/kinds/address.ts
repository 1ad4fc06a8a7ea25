import { hostId, hostOf, isAddress, nodeId } from "../../../../components/internal/index.ts";
import { addressClass } from "../../../hosts/addresses.ts";
import type { Interface } from "../../../hosts/interfaces.ts";
import { needsRoot } from "../../../hosts/netnsExec.ts";
import { hasAddress, observe } from "../../../hosts/observe.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import { routeTo } from "../../../hosts/routes.ts";
import type { EnvironmentContext, EnvironmentHost } from "../../../verify/findings/context.ts";
import { labelled } from "../../terminal/table.ts";
import { needsRootRows } from "../diagnosis.ts";
import type { Finder } from "../finder.ts";
import { type Explanation, explanation, faultRows } from "../format.ts";
import { probeFromWorkstation, servedPort } from "../probe.ts";

export const findAddress: Finder = async (context, _, name) => {
  if (!isAddress(name)) return undefined;
  const owner = await ownerOf(context, name);
  return { name, id: owner?.id, explain: (port) => explainAddress(context, name, owner, port) };
};

interface Owner {
  readonly what: string;
  readonly id?: string;
  /**
   * The name of the only host or namespace that may have a route to the IP address being explained.
   * Set only if the workstation has no route to that address.
   */
  readonly only?: string | undefined;
}

async function explainAddress(
  context: EnvironmentContext,
  address: string,
  owner: Owner | undefined,
  port: number | undefined,
): Promise<Explanation> {
  const { here } = context;
  const head = `${address} is ${addressClass(address)}`;
  const ownerRow = ["owner", owner?.what ?? "none in this environment"];
  if (owner?.only !== undefined)
    return explanation(
      [],
      head,
      labelled([ownerRow, ["route", `none from this host, and ${owner.only} may have one`]]),
    );
  const found = await ignoreProbeError(
    routeTo(here.session, address).then((route) => route ?? "none from this host"),
  );
  const route = ["route", found ?? "unknown: ip route failed"];
  const { rows, faults } = await probeFromWorkstation(
    context,
    address,
    port ?? servedPort(context, owner?.id),
    owner?.id,
  );
  return explanation(
    faults,
    head,
    labelled([ownerRow, route, ...rows, ...faultRows(faults), ...(await needsRootRows(context))]),
  );
}

async function ownerOf(
  { hosts, outputs: { topology } }: EnvironmentContext,
  address: string,
): Promise<Owner | undefined> {
  const unseen: string[] = [];
  for (const host of hosts) {
    const found = await ignoreProbeError(ownerOn(host, address).then((owner) => ({ owner })));
    if (found?.owner) return found.owner;
    if (!found) unseen.push(host.name);
  }
  const outside = topology.links.find(
    ({ kind, facts }) => kind === "veth" && facts.toAddress?.startsWith(`${address}/`),
  );
  const outsideHost = topology.nodes.find(({ id }) => id === outside?.to);
  if (outsideHost)
    return {
      what: `${outsideHost.name}, an outside host, behind ${outside?.facts.fromInterface}`,
      id: outsideHost.id,
      only: hostOf(outsideHost.id),
    };
  return unseen.length > 0
    ? { what: `unknown: ${unseen.join(", ")} could not be asked` }
    : undefined;
}

async function ownerOn(
  { name: host, on, session }: EnvironmentHost,
  address: string,
): Promise<Owner | undefined> {
  const { containers, interfaces, namespaces, inside } = observe(session);
  for (const [name, { addresses }] of await containers()) {
    const network = Object.keys(addresses).find((each) => addresses[each] === address);
    if (network === undefined) continue;
    const what = `the container ${name} on ${host}, on the network ${network}`;
    return { what, id: nodeId("container", name, on), only: on };
  }
  const withAddress = (all: readonly Interface[]) => all.find((each) => hasAddress(each, address));
  const hostInterface = withAddress(await interfaces());
  if (hostInterface) {
    const only = hostInterface.kind === undefined ? undefined : on;
    return { what: `${host}, on its interface ${hostInterface.name}`, id: hostId(on), only };
  }
  for (const name of needsRoot(session) ? [] : await namespaces()) {
    const found = withAddress((await inside(name)).filter((each) => each.name !== "lo"));
    const what = `the network namespace ${name} on ${host}, on its interface ${found?.name}`;
    if (found) return { what, id: nodeId("namespace", name, on), only: name };
  }
  return undefined;
}
