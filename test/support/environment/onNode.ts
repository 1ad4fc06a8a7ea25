import { run } from "../../../components/internal/util/run.ts";
import { assertSameData } from "../etcd/sameData.ts";
import type { Environment } from "./environment.ts";

// The parameter `node` in this file counts from 1, so node 1 is docker-node1.

/** The names of the two practice nodes that an environment has by default. */
export const NODES = ["docker-node1", "docker-node2"] as const;

/** Returns the name of the container that runs a practice node. */
export const containerOf = ({ name }: Environment, node: number): string =>
  `dockernet-${name}-docker-node${node}`;

/** Runs a command on a practice node, as root. */
export const runOn = (lab: Environment, node: number, ...command: string[]): Promise<string> =>
  run("docker", ["exec", containerOf(lab, node), ...command]);

/** Runs a shell script on a practice node, as root. The script stops at the first error. */
export const on = (lab: Environment, node: number, script: string): Promise<string> =>
  runOn(lab, node, "sh", "-euc", script);

/** Asserts that the etcd members on these practice nodes have the same data. */
export const assertSameEtcdData = (lab: Environment, nodes = [1, 2]): Promise<void> =>
  assertSameData(nodes, (node, script) => on(lab, node, script));

/**
 * Inserts iptables rules on a practice node, and returns a function that deletes the rules. Each
 * rule is given as the arguments that follow `iptables --insert`.
 */
export async function firewall(lab: Environment, node: number, ...rules: readonly string[]) {
  const all = (verb: string) =>
    on(lab, node, rules.map((rule) => `iptables ${verb} ${rule}`).join("; "));
  await all("--insert");
  return () => all("--delete");
}
