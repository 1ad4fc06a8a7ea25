import { hostOf } from "../../stacks/topology/nodeId.ts";
import type { Result } from "../checks/verify.ts";
import type { Container } from "../observe/containers.ts";
import { type Finding, problem } from "../observe/finding.ts";
import { foreignRules } from "../observe/firewall/foreignRules.ts";
import { firewallOf } from "../observe/firewall/read.ts";
import { between } from "../observe/firewall/ways.ts";
import { type Interface, interfacesOf } from "../observe/interfaces.ts";
import type { Network } from "../observe/networks.ts";
import { here } from "../observe/sessions.ts";
import { environmentOf } from "../state/ours.ts";
import type { Outputs } from "../state/outputs.ts";

type Named = Pick<Container | Network, "name" | "labels">;

/**
 * What stands in an environment's way on this host, as far as its failed checks and its topology tell: this project did not make it
 * and does not remove it. Nothing if all checks pass.
 */
export async function foreigners(
  environment: string,
  outputs: Outputs,
  results: readonly Result[],
): Promise<Finding[]> {
  if (results.every(({ passed }) => passed)) return [];
  const session = here();
  const [containers, networks] = [await session.containers(), await session.networks()];
  const ours = [...containers.values()].filter((each) => environmentOf(each) === environment);
  const blocks = [
    ...[...networks.values()].filter((each) => environmentOf(each) === environment).flatMap(({ subnets }) => subnets),
    ...ours.flatMap(({ addresses }) => Object.values(addresses).filter((address) => address !== "")),
  ];
  const bridges = [...networks.values()].filter(({ driver }) => driver === "bridge").map(({ bridge }) => bridge);
  const firewall = await firewallOf(session);
  return [
    ...inTheWay(environment, outputs, containers, networks),
    ...interfacesInTheWay(results, await interfacesOf(session)),
    ...(firewall ? foreignRules(firewall, between(blocks, bridges)) : []),
  ];
}

/** Containers and networks of others that have a name of the environment's. */
export function inTheWay(
  environment: string,
  { topology }: Pick<Outputs, "topology">,
  containers: ReadonlyMap<string, Named>,
  networks: ReadonlyMap<string, Named>,
): Finding[] {
  const named = (kind: "container" | "network") =>
    topology.nodes.filter((node) => node.kind === kind && hostOf(node.id) === undefined).map(({ name }) => name);
  const foreign = (all: ReadonlyMap<string, Named>, names: readonly string[]) =>
    names.filter((name) => all.has(name) && environmentOf(all.get(name) ?? {}) !== environment);
  // The default networks are the engine's, and the environment's only to use.
  const own = named("network").filter((name) => !["bridge", "host", "none"].includes(name));
  const taken = (kind: "container" | "network", fix: string) => (name: string) =>
    problem(
      `${kind}-foreign`,
      `a ${kind} that is not this project's (it has none of its labels) has the name ${name}`,
      `${fix} ${name}`,
    );
  return [
    ...foreign(containers, named("container")).map(taken("container", "docker rm --force")),
    ...foreign(networks, own).map(taken("network", "docker network rm")),
  ];
}

/** Interfaces of this host that should be in a namespace. Of a cable with both of its ends here one is named. */
export function interfacesInTheWay(results: readonly Result[], interfaces: readonly Interface[]): Finding[] {
  const names = results.flatMap(({ check, passed }) =>
    !passed && check.kind === "interface" && check.expect.state === "absent" && check.at === "host"
      ? [check.interface]
      : [],
  );
  const found = interfaces.filter(({ name }) => names.includes(name));
  return found.flatMap(({ name, index, peer }) => {
    const other = found.find((each) => each.index === peer && each.peer === index);
    if (other && other.index < index) return [];
    const what = other
      ? `this host has a cable with the ends ${name} and ${other.name}, which should be in namespaces`
      : `this host has an interface ${name}, which should be in a namespace`;
    return [problem("interface-extra", what, `ip link delete ${name}`)];
  });
}
