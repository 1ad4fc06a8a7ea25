import { foreignRules, isClusterLab, packetsBetween } from "../../../components/host/index.ts";
import {
  type Finding,
  GWBRIDGE,
  hostOf,
  isEngineNetwork,
  operands,
  problem,
  sh,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import { hostOfSource } from "../../../stacks/checks/fields.ts";
import type { Container } from "../../hosts/containers.ts";
import { firewallOf } from "../../hosts/firewall/read.ts";
import { type Interface, interfacesOf } from "../../hosts/interfaces.ts";
import type { Network } from "../../hosts/networks.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import type { CheckResult } from "../checks/verify.ts";
import { environmentOf } from "../declared/ours.ts";
import type { Outputs } from "../declared/outputs.ts";
import { contextOf } from "./context.ts";
import { INGRESS, undeclaredFindingsOn } from "./undeclared.ts";

type Named = Pick<Container | Network, "name" | "labels">;

/**
 * Reports containers, networks, interfaces and firewall rules that conflict with an environment but
 * were not created by that environment. dockernet never removes these foreign objects. Returns an
 * empty list if all checks pass.
 */
export async function foreignObjectFindings(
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
    const pending = foreignersOn(host, environment, outputs, results);
    // Ignore a remote host or engine that does not respond, because the failed checks already
    // report that.
    const findings = await (host.on === undefined ? pending : ignoreProbeError(pending));
    return withHostInFixes(host.on, findings ?? []);
  });
  return (await Promise.all(found)).flat();
}

async function foreignersOn(
  host: ObservedHost,
  environment: string,
  outputs: Outputs,
  results: readonly CheckResult[],
): Promise<Finding[]> {
  const { name, on, session } = host;
  const containers = await session.containers();
  const networks = await session.networks();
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
  const unwanted: string[] = [];
  for (const { check, passed } of results) {
    if (passed || check.kind !== "interface") continue;
    if (check.expect.state === "absent" && hostOfSource(check.at) === on) {
      unwanted.push(check.interface);
    }
  }
  const firewall = await firewallOf(session);
  return [
    ...(await undeclaredFindingsOn(environment, outputs.topology, host)),
    ...nameConflictFindings(environment, outputs, containers, networks, on),
    ...foreignInterfaces(name, unwanted, await interfacesOf(session)),
    ...(firewall ? foreignRules(firewall, packetsBetween(blocks, bridges)) : []),
  ];
}

/**
 * Reports containers and networks that have a name the environment needs, but a different owner.
 */
export function nameConflictFindings(
  environment: string,
  { topology }: Pick<Outputs, "topology">,
  containers: ReadonlyMap<string, Named>,
  networks: ReadonlyMap<string, Named>,
  on?: string,
): Finding[] {
  const named = (kind: "container" | "network") =>
    topology.nodes
      .filter((node) => node.kind === kind && hostOf(node.id) === on)
      .filter(({ facts }) => facts.driver !== "external")
      .map(({ name }) => name);
  // The environment only uses the networks of the engine and of the swarm.
  const ownNetworks = named("network").filter(
    (name) => !isEngineNetwork(name) && ![GWBRIDGE, INGRESS].includes(name),
  );
  return [
    ...named("container").flatMap((name) =>
      foreignObject(environment, "container", containers.get(name)),
    ),
    ...ownNetworks.flatMap((name) => foreignObject(environment, "network", networks.get(name))),
  ];
}

const REMOVE_COMMANDS = { container: sh`docker rm --force`, network: sh`docker network rm` };

/** Reports an object that has one of the environment's names but a different owner. */
export function foreignObject(
  environment: string,
  kind: keyof typeof REMOVE_COMMANDS,
  object: Named | undefined,
): Finding[] {
  if (!object || environmentOf(object) === environment) return [];
  const what =
    `the ${kind} ${object.name} was not created by this environment: ` +
    "it lacks the environment's labels";
  return [problem(`${kind}-foreign`, what, sh`${REMOVE_COMMANDS[kind]} ${operands(object.name)}`)];
}

/**
 * Reports interfaces on a host whose names should exist only inside a network namespace. A veth
 * pair with both ends on the host is reported once.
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
      ? `${host} has a veth pair with the ends ${name} and ${other.name}, ` +
        "but the lab expects both ends in namespaces"
      : `${host} has an interface ${name}, but the lab expects that interface only in a namespace`;
    return [problem("interface-extra", what, sh`ip link delete ${name}`)];
  });
}
