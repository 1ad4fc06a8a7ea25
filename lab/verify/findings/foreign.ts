import { isEngineNetwork } from "../../../components/lib/util/dockerNames.ts";
import { hostOf } from "../../../components/lib/util/nodeId.ts";
import { hostOfSource } from "../../../stacks/checks/fields.ts";
import type { Container } from "../../hosts/containers.ts";
import { type Finding, onHost, problem } from "../../hosts/finding.ts";
import { foreignRules } from "../../hosts/firewall/foreignRules.ts";
import { firewallOf } from "../../hosts/firewall/read.ts";
import { between } from "../../hosts/firewall/ways.ts";
import { isClusterLab } from "../../hosts/hostPorts.ts";
import { type Interface, interfacesOf } from "../../hosts/interfaces.ts";
import type { Network } from "../../hosts/networks.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { operands, sh } from "../../hosts/shell.ts";
import type { CheckResult } from "../checks/verify.ts";
import { environmentOf } from "../declared/ours.ts";
import type { Outputs } from "../declared/outputs.ts";
import { contextOf } from "./context.ts";

type Named = Pick<Container | Network, "name" | "labels">;

/**
 * Foreign objects that conflict with an environment, judging by its failed checks and topology.
 * This project never removes them. Empty if all checks pass.
 */
export async function foreigners(
  environment: string,
  outputs: Outputs,
  results: readonly CheckResult[],
): Promise<Finding[]> {
  if (results.every(({ passed }) => passed)) return [];
  const hasOwnLab = ({ on }: ObservedHost) =>
    outputs.topology.nodes.some(
      ({ id, lab }) => lab !== undefined && !isClusterLab(lab) && hostOf(id) === on,
    );
  const hosts = contextOf(environment, outputs).hosts.filter(
    (host) => host.on === undefined || hasOwnLab(host),
  );
  const found = hosts.map(async (host) => {
    const own = foreignersOn(host, environment, outputs, results);
    // The failed checks already say that a host or its engine does not answer.
    return onHost(host.on, (await (host.on === undefined ? own : ifSeen(own))) ?? []);
  });
  return (await Promise.all(found)).flat();
}

async function foreignersOn(
  { name, on, session }: ObservedHost,
  environment: string,
  outputs: Outputs,
  results: readonly CheckResult[],
): Promise<Finding[]> {
  const [containers, networks] = [await session.containers(), await session.networks()];
  const ours = [...containers.values()].filter((each) => environmentOf(each) === environment);
  const blocks = [
    ...[...networks.values()]
      .filter((each) => environmentOf(each) === environment)
      .flatMap(({ subnets }) => subnets),
    ...ours.flatMap(({ addresses }) =>
      Object.values(addresses).filter((address) => address !== ""),
    ),
  ];
  const bridges = [...networks.values()]
    .filter(({ driver }) => driver === "bridge")
    .map(({ bridge }) => bridge);
  const unwanted = results.flatMap(({ check, passed }) =>
    !passed &&
    check.kind === "interface" &&
    check.expect.state === "absent" &&
    hostOfSource(check.at) === on
      ? check.interface
      : [],
  );
  const firewall = await firewallOf(session);
  return [
    ...inTheWay(environment, outputs, containers, networks, on),
    ...foreignInterfaces(name, unwanted, await interfacesOf(session)),
    ...(firewall ? foreignRules(firewall, between(blocks, bridges)) : []),
  ];
}

/** Foreign containers and networks that use one of the environment's names. */
export function inTheWay(
  environment: string,
  { topology }: Pick<Outputs, "topology">,
  containers: ReadonlyMap<string, Named>,
  networks: ReadonlyMap<string, Named>,
  on?: string,
): Finding[] {
  const named = (kind: "container" | "network") =>
    topology.nodes
      .filter((node) => node.kind === kind && hostOf(node.id) === on)
      .map(({ name }) => name);
  // The engine owns the default networks; the environment only uses them.
  const own = named("network").filter((name) => !isEngineNetwork(name));
  return [
    ...named("container").flatMap((name) =>
      foreignObject(environment, "container", containers.get(name)),
    ),
    ...own.flatMap((name) => foreignObject(environment, "network", networks.get(name))),
  ];
}

const REMOVES = { container: sh`docker rm --force`, network: sh`docker network rm` };

/** Reports an object that has one of the environment's names but a different owner. */
export function foreignObject(
  environment: string,
  kind: keyof typeof REMOVES,
  object: Named | undefined,
): Finding[] {
  if (!object || environmentOf(object) === environment) return [];
  const what = `the ${kind} ${object.name} was not created by this environment: it lacks the labels`;
  return [problem(`${kind}-foreign`, what, sh`${REMOVES[kind]} ${operands(object.name)}`)];
}

/**
 * Host interfaces named like those that belong in a namespace. A veth pair with both ends on the
 * host is reported once.
 */
export function foreignInterfaces(
  host: string,
  names: readonly string[],
  interfaces: readonly Interface[],
): Finding[] {
  const found = interfaces.filter(({ name }) => names.includes(name));
  return found.flatMap(({ name, index, peer }) => {
    const other = found.find((each) => each.index === peer && each.peer === index);
    if (other && other.index < index) return [];
    const what = other
      ? `${host} has a veth pair with the ends ${name} and ${other.name}, but the lab's are in namespaces`
      : `${host} has an interface ${name}, but the lab's is in a namespace`;
    return [problem("interface-extra", what, sh`ip link delete ${name}`)];
  });
}
