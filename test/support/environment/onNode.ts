import { run } from "../../../toolchain/run.ts";
import type { Environment } from "./environment.ts";

/** The container of a practice node, counted from 1. */
export const containerOf = ({ name }: Environment, node: number): string => `dockernet-${name}-docker-node${node}`;

/** Runs a script on a practice node, as root. */
export const on = (lab: Environment, node: number, script: string): Promise<string> =>
  run("docker", ["exec", containerOf(lab, node), "sh", "-euc", script]);

/** Inserts rules of iptables(8) on a node, each without `--insert`; returns a function that deletes them. */
export async function firewall(lab: Environment, node: number, ...rules: readonly string[]) {
  const all = (verb: string) => on(lab, node, rules.map((rule) => `iptables ${verb} ${rule}`).join("; "));
  await all("--insert");
  return () => all("--delete");
}
