import { run } from "../../../components/lib/util/run.ts";
import type { Environment } from "./environment.ts";

// Nodes are counted from 1, as in their names.

/** The names of an environment's usual practice nodes. */
export const NODES = ["docker-node1", "docker-node2"] as const;

/** The container of a practice node. */
export const containerOf = ({ name }: Environment, node: number): string =>
  `dockernet-${name}-docker-node${node}`;

/** Runs a command on a practice node, as root. */
export const runOn = (lab: Environment, node: number, ...command: string[]): Promise<string> =>
  run("docker", ["exec", containerOf(lab, node), ...command]);

/** Runs a script there, which ends at its first error. */
export const on = (lab: Environment, node: number, script: string): Promise<string> =>
  runOn(lab, node, "sh", "-euc", script);

/**
 * Inserts rules of iptables(8) on a node, each without `--insert`; returns a function that deletes
 * them.
 */
export async function firewall(lab: Environment, node: number, ...rules: readonly string[]) {
  const all = (verb: string) =>
    on(lab, node, rules.map((rule) => `iptables ${verb} ${rule}`).join("; "));
  await all("--insert");
  return () => all("--delete");
}
