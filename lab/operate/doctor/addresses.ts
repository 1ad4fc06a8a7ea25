import { overlap } from "../../../components/lib/cidr.ts";
import { type Identity, ownerOf } from "../../../components/lib/util/identity.ts";
import { hostInterfaces } from "../../../stacks/environment/unlabelled.ts";
import { publishAddressOn } from "../../../stacks/settings/placement.ts";
import { type Reservation, reservationsOn } from "../../../stacks/settings/reservations.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import type { HostName } from "../../../stacks/topology/parts.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { type FactScript, type Facts, readFacts, shellScript } from "../../hosts/facts.ts";
import { type Finding, ok, problem, skipped } from "../../hosts/finding.ts";
import { operands, type Shell, sh } from "../../hosts/shell.ts";

const TIMEOUT_MS = 10_000;
/** Timeout of one engine query in read-only scripts (look.sh). */
export const LOOK_SEC = "6";
const RESERVATION = new URL(
  "../../../components/address-reservation/reservation.sh",
  import.meta.url,
);

/**
 * The verb of reservation.sh that prints what occupies the reservations on a host, or
 * `moreSubnets`; {@link obstaclesOf} reads it.
 */
export function reservationFacts(
  config: Config,
  on: HostName,
  moreSubnets: readonly string[] = [],
): FactScript {
  const { subnets, ports, names } = reservationsOn(config, on);
  return {
    script: RESERVATION,
    variables: {
      OWNER: ownerOf(config.identity),
      INTERFACES: hostInterfaces(config.identity).join(" "),
      SUBNETS: [...subnets.map(({ value }) => value), ...moreSubnets].join(" "),
      PORTS: ports.map(({ value }) => `${publishAddressOn(config, on)}:${value}`).join(" "),
      NAMES: names.join(" "),
      LOOK_SEC,
    },
    call: "(obstacles && echo complete) | sed 's/^/obstacle /'",
  };
}

/**
 * Descriptions of conflicts, keyed by what is taken: `container/NAME`, `subnet/CIDR`,
 * `port/ADDRESS:PORT`.
 */
export const obstaclesOf = (facts: Facts): Facts => readFacts(facts.all("obstacle").join("\n"));

/**
 * Whether the names, subnets and ports of an environment are free on this host, using the same
 * check as `up`.
 */
export async function lookAtAddresses(config: Config): Promise<Finding[]> {
  const obstacles = reservationFacts(config, undefined);
  const printed = await runOrUndefined("sh", ["-s"], {
    timeoutMs: TIMEOUT_MS,
    input: shellScript([obstacles]),
  });
  return judgeAddresses(config, obstaclesOf(readFacts(printed ?? "")));
}

/** Attributes each conflict to a setting. */
export function judgeAddresses(config: Config, obstacles: Facts, on?: HostName): Finding[] {
  const { identity } = config;
  const [reservations, publishAddress] = [reservationsOn(config, on), publishAddressOn(config, on)];
  const { lab } = config.nodes;
  const { network } = config.settings[lab];
  const judge = (
    { setting, value }: Reservation<string | number>,
    id: "subnet" | "port",
    wanted: string,
  ): Finding => {
    const inTheWay = obstacles.get(`${id}/${wanted}`);
    if (inTheWay === undefined) return ok(id, `${id === "port" ? "port " : ""}${wanted} is free`);
    const [lab, key] = setting.split(".");
    const fix = `set another ${key} in dockernet:${lab} (stacks/Pulumi.${identity.stack}.yaml), or remove what is using it`;
    return problem(id, inTheWay, { why: `${setting} is ${value}`, fix });
  };
  const lan = reservations.subnets.find(({ setting }) => setting === `${lab}.subnet`);
  const findings = [
    ...reservations.names.flatMap((name) => {
      const what = obstacles.get(name);
      return what === undefined ? [] : [takenName(name, what, on)];
    }),
    ...reservations.subnets.map((reservation) => judge(reservation, "subnet", reservation.value)),
    ...reservations.ports.map((reservation) =>
      judge(reservation, "port", `${publishAddress}:${reservation.value}`),
    ),
    ...obstacles.all(`address/${publishAddress}`).map((what) => notHere(what, identity)),
    ...(lan && overlap(lan.value, network) ? [lanInOverlay(lab, lan.value, network)] : []),
  ];
  if (obstacles.get("complete") !== undefined) return findings;
  // A probe that ended early has not shown that the rest is free.
  const unseen = skipped("addresses", "addresses and ports could not be checked");
  return [...findings.filter(({ level }) => level !== "ok"), unseen];
}

/** What frees the name of an object. */
const FREED: Readonly<Record<string, (name: string) => Shell>> = {
  container: (name) => sh`docker rename ${name} ${name}-old, or docker rm --force ${name}`,
  network: (name) => sh`docker network rm ${operands(name)}`,
  volume: (name) =>
    sh`docker volume rm ${name} deletes it with its data; the environment basics has other names`,
  interface: (name) => sh`ip link delete ${name}`,
  namespace: (name) => sh`ip netns delete ${name}`,
};

function takenName(object: string, what: string, on: HostName): Finding {
  const [kind = "", name = ""] = object.split("/");
  const fix =
    on === undefined
      ? String(FREED[kind]?.(name) ?? "")
      : "use other hosts if another environment owns it; otherwise rename or remove it on the host";
  return problem("name", what, { why: "the environment needs this name", fix });
}

const notHere = (what: string, { stack }: Identity): Finding =>
  problem("address", what, {
    why: "published ports listen on it",
    fix: `set dockernet:publishAddress (stacks/Pulumi.${stack}.yaml) to one that ip -4 address shows, or to 0.0.0.0 for all addresses`,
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
