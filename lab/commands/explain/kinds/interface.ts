import { formatInterface, type Interface } from "../../../hosts/interfaces.ts";
import { observe } from "../../../hosts/observe.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import type { EnvironmentContext, EnvironmentHost } from "../../../verify/findings/context.ts";
import { labelled } from "../../terminal/table.ts";
import type { Finder } from "../finder.ts";
import { explanation, sections } from "../format.ts";

export const findInterface: Finder = async (context, _, name) => {
  const all = await allInterfaces(context);
  if (!all.some(({ found }) => found.name === name)) return undefined;
  return { name, explain: async () => explanation([], explainInterfaces(name, all)) };
};

interface LocatedInterface {
  readonly where: string;
  readonly found: Interface;
}

/**
 * Lists the network interfaces of all hosts, including the interfaces inside containers and
 * namespaces. Skips a host that cannot be inspected.
 */
async function allInterfaces({ hosts }: EnvironmentContext): Promise<LocatedInterface[]> {
  const byHost = await Promise.all(hosts.map((host) => ignoreProbeError(interfacesOn(host))));
  return byHost.flatMap((found) => found ?? []);
}

async function interfacesOn({ session, name }: EnvironmentHost): Promise<LocatedInterface[]> {
  const { containers, interfaces, inside, namespaces } = observe(session);
  const running = [...(await containers()).values()].filter(
    (each) => each.running && each.details.networkMode !== "host",
  );
  const all = await Promise.all(
    [
      { where: name, found: interfaces() },
      ...running.map((each) => ({
        where: `the container ${each.name} on ${name}`,
        found: inside(each),
      })),
      ...(await namespaces()).map((each) => ({
        where: `the namespace ${each} on ${name}`,
        found: inside(each),
      })),
    ].map(async ({ where, found }) =>
      ((await ignoreProbeError(found)) ?? []).map((each) => ({ where, found: each })),
    ),
  );
  return all.flat();
}

function explainInterfaces(name: string, all: readonly LocatedInterface[]): string {
  const descriptions = all
    .filter(({ found }) => found.name === name)
    .map(({ where, found }) => {
      const other = otherEnd(all, found);
      const isLoose =
        found.kind === "veth" &&
        found.master === undefined &&
        other &&
        other.where !== where &&
        where.startsWith("this");
      const rows = [["is", `${formatInterface(found)}, number ${found.index}`]];
      if (found.peer !== undefined) rows.push(["veth pair", describePeer(found.peer, other)]);
      if (isLoose)
        rows.push(["bridge", "not a port of any bridge, so its frames reach only this host"]);
      const ports = all.filter((each) => each.found.master === name && each.where === where);
      for (const port of ports) rows.push(["port", formatInterface(port.found)]);
      return sections(`${name} is an interface of ${where}`, labelled(rows));
    });
  return descriptions.join("\n\n");
}

const describePeer = (peer: number, other: LocatedInterface | undefined): string =>
  other
    ? `the other end is ${formatInterface(other.found)}, of ${other.where}`
    : `the other end is number ${peer}, elsewhere`;

/**
 * Finds the other end of a veth pair. An interface index is unique only within a namespace, so a
 * candidate matches only if each end names the other end as its peer.
 */
function otherEnd(
  all: readonly LocatedInterface[],
  { index, peer, kind }: Interface,
): LocatedInterface | undefined {
  if (kind !== "veth") return undefined;
  return all.find(
    ({ found }) => found.index === peer && found.peer === index && found.kind === "veth",
  );
}
