import {
  type FactScript,
  type Facts,
  type Finding,
  type Identity,
  ok,
  operands,
  overlap,
  problem,
  readFacts,
  type Shell,
  sh,
  shellScript,
  skipped,
} from "../../../components/internal/index.ts";
import { overlaySubnetOf } from "../../../stacks/settings/names.ts";
import { obstacleFacts, obstaclesIn } from "../../../stacks/settings/obstacles.ts";
import { publishAddressOn } from "../../../stacks/settings/placement.ts";
import { type Reservation, reservationsOn } from "../../../stacks/settings/reservations.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import type { HostName } from "../../../stacks/topology/parts.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";

const TIMEOUT_MS = 10_000;

/**
 * Returns a script that prints which of the names, subnets and ports that the environment needs on
 * a host are already taken. `moreSubnets` lists additional subnets to test for conflicts.
 * {@link obstaclesIn} parses the output.
 */
export function reservationFacts(
  config: Config,
  on: HostName,
  moreSubnets: readonly string[] = [],
): FactScript {
  const { subnets, ports, names } = reservationsOn(config, on);
  return obstacleFacts(config.identity, {
    names,
    subnets: [...subnets.map(({ value }) => value), ...moreSubnets],
    ports: ports.map(({ value }) => `${publishAddressOn(config, on)}:${value}`),
  });
}

/**
 * Checks that the names, subnets and ports of an environment are free on the workstation, with the
 * same script that `up` uses.
 */
export async function inspectLocalAddresses(config: Config): Promise<Finding[]> {
  const obstacles = reservationFacts(config, undefined);
  const printed = await runOrUndefined("sh", ["-s"], {
    timeoutMs: TIMEOUT_MS,
    input: shellScript([obstacles]),
  });
  return judgeAddresses(config, obstaclesIn(readFacts(printed ?? "")));
}

/** Turns name, subnet and port conflicts into findings that name the setting to change. */
export function judgeAddresses(config: Config, obstacles: Facts, on?: HostName): Finding[] {
  const { identity } = config;
  const reservations = reservationsOn(config, on);
  const publishAddress = publishAddressOn(config, on);
  const { lab } = config.nodes;
  const network = overlaySubnetOf(config, lab);
  const judge = (
    { setting, value }: Reservation<string | number>,
    id: "subnet" | "port",
    wanted: string,
  ): Finding => {
    const conflict = obstacles.get(`${id}/${wanted}`);
    if (conflict === undefined) return ok(id, `${id === "port" ? "port " : ""}${wanted} is free`);
    const [lab, key] = setting.split(".");
    const fix =
      `set another ${key} in dockernet:${lab} (stacks/Pulumi.${identity.stack}.yaml), ` +
      `or remove what is using it`;
    return problem(id, conflict, { why: `${setting} is ${value}`, fix });
  };
  const lan = reservations.subnets.find(({ setting }) => setting === `${lab}.subnet`);
  const findings: Finding[] = [];
  for (const name of reservations.names) {
    const conflict = obstacles.get(name);
    if (conflict !== undefined) findings.push(takenName(name, conflict, on));
  }
  for (const subnet of reservations.subnets) findings.push(judge(subnet, "subnet", subnet.value));
  for (const port of reservations.ports)
    findings.push(judge(port, "port", `${publishAddress}:${port.value}`));
  for (const what of obstacles.all(`address/${publishAddress}`))
    findings.push(missingPublishAddress(what, identity));
  if (lan && overlap(lan.value, network)) findings.push(lanInOverlay(lab, lan.value, network));
  if (obstacles.get("complete") !== undefined) return findings;
  // The script that looks for address conflicts ended early, so an address without a reported
  // conflict may still be taken. Drop the findings that report an address as free.
  const unseen = skipped("addresses", "addresses and ports could not be checked");
  return [...findings.filter(({ level }) => level !== "ok"), unseen];
}

const FREE_NAME_COMMANDS: Readonly<Record<string, (name: string) => Shell>> = {
  container: (name) => sh`docker rename ${name} ${name}-old, or docker rm --force ${name}`,
  network: (name) => sh`docker network rm ${operands(name)}`,
  volume: (name) =>
    sh`docker volume rm ${name} deletes it, and it may be the only copy of its data; the environment basics has other names`,
  interface: (name) => sh`ip link delete ${name}`,
  namespace: (name) => sh`ip netns delete ${name}`,
};

function takenName(object: string, what: string, on: HostName): Finding {
  const [kind = "", name = ""] = object.split("/");
  const fix =
    on === undefined
      ? String(FREE_NAME_COMMANDS[kind]?.(name) ?? "")
      : "use other hosts if another environment owns it; otherwise rename or remove it on the host";
  return problem("name", what, { why: "the environment needs this name", fix });
}

const missingPublishAddress = (what: string, { stack }: Identity): Finding =>
  problem("address", what, {
    why: "published ports listen on this address",
    fix:
      `set dockernet:publishAddress (stacks/Pulumi.${stack}.yaml) to one that ip -4 address shows, ` +
      `or to 0.0.0.0 for all addresses`,
  });

const lanInOverlay = (lab: string, lan: string, network: string): Finding =>
  problem(
    `${lab}-subnet`,
    `the overlay's subnet ${network} overlaps the practice nodes' LAN ${lan}`,
    {
      why: "a node could not tell other nodes from containers",
      fix: `set another network or subnet in dockernet:${lab}`,
    },
  );
