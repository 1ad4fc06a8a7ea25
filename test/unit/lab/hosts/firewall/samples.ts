import { readFileSync } from "node:fs";
import type { FirewallManager } from "../../../../../components/host/firewall/managers.ts";
import { readFirewall } from "../../../../../components/host/firewall/read.ts";
import type { Firewall } from "../../../../../components/host/firewall/rules.ts";
import { type Facts, readFacts } from "../../../../../components/internal/shell/facts.ts";
import type { Network } from "../../../../../lab/hosts/networks.ts";

/**
 * The Docker versions whose firewall rules were recorded. Each engine had the bridges docker0, br-1
 * and br-2, and a container at 10.1.0.2 on br-1 that was published at 127.0.0.1:8080.
 */
export const ENGINES = ["20.10", "29", "29-nftables"] as const;

const linesOf = (name: string): string[] =>
  readFileSync(new URL(`${name}.txt`, import.meta.url), "utf8")
    .trim()
    .split("\n");

/** Returns the recorded output of read.sh on a host that runs the given Docker version. */
export const recorded = (engine: (typeof ENGINES)[number]): string[] => linesOf(`engine-${engine}`);

/**
 * Returns the output of read.sh for the rules of Docker 29, if iptables refuses to list the given
 * table because the table has a native nftables rule.
 */
export function listedOnlyByNft(table: "filter" | "nat" | "raw"): string[] {
  const sections = recorded("29")
    .join("\n")
    .split(/\n(?=rules\.nft \*)/);
  const listed = sections.filter((section) => !section.startsWith(`rules.nft *${table}`));
  return [...listed, ...linesOf("engine-29-listed-by-nft")];
}

/**
 * Returns the recorded output of read.sh on a host with ufw or firewalld. The firewall allows SSH
 * from anywhere, and tcp/2379 from 10.0.0.12 through the command that `opening` returns.
 */
export const managed = (manager: FirewallManager): string[] => linesOf(manager);

/** Parses the firewall rules from lines of read.sh output. */
export const firewallIn = (...lines: readonly string[]): Firewall => {
  const facts: Facts = readFacts(lines.join("\n"));
  const found = readFirewall(facts);
  if (!found) throw new Error("these rules cannot be listed");
  return found;
};

/** Parses the firewall rules from lines of iptables-save output. */
export const firewall = (...lines: readonly string[]): Firewall =>
  firewallIn("iptables iptables v1.8.9 (nf_tables)", ...lines.map((line) => `rules.nft ${line}`));

/** Returns a Docker network that uses the `bridge` driver. */
export const bridgeNetwork = (
  name: string,
  bridge: string,
  subnet: string,
  more: Partial<Network> = {},
): Network => ({
  id: name,
  name,
  bridge,
  driver: "bridge",
  scope: "local",
  subnets: [subnet],
  gateway: undefined,
  labels: {},
  options: {},
  internal: false,
  ...more,
});

/** The Docker networks that existed on each engine when its firewall rules were recorded. */
export const NETWORKS: readonly Network[] = [
  bridgeNetwork("bridge", "docker0", "172.17.0.0/16"),
  bridgeNetwork("n1", "br-1", "10.1.0.0/24"),
  bridgeNetwork("n2", "br-2", "10.2.0.0/24"),
];

/** Converts a network to the JSON format of `docker network inspect`. */
export const inspectedNetwork = ({
  id,
  name,
  driver,
  bridge,
  subnets,
  internal,
  options,
}: Network) => ({
  Id: id,
  Name: name,
  Driver: driver,
  Internal: internal,
  Labels: {},
  IPAM: { Config: subnets.map((Subnet) => ({ Subnet })) },
  Options: { "com.docker.network.bridge.name": bridge, ...options },
});
