import assert from "node:assert/strict";
import { probe } from "../../../lab/checks/probe.ts";
import { hostSessions } from "../../../lab/observe/sessions.ts";
import { run } from "../../../toolchain/run.ts";
import type { Environment } from "./environment.ts";

/** The practice nodes of the overlay lab. */
export const NODES = ["docker-node1", "docker-node2"] as const;

/** The container of a node. */
export const node = (lab: Environment, index: number) => `dockernet-${lab.name}-${NODES[index]}`;

/** Runs a command on a node. */
export const on = (lab: Environment, index: number, ...command: string[]) =>
  run("docker", ["exec", node(lab, index), ...command]);

/** Asserts that the check which tries a second test12 keeps one that someone makes after it has looked. */
export async function keepsLatecomer(lab: Environment, kind: "duplicate" | "namesake"): Promise<void> {
  const { checks, hosts } = await lab.outputs();
  const sessions = hostSessions(hosts);
  await sessions(NODES[1]).containers();
  const id = await on(lab, 1, "sh", "-c", "docker create --name test12 $(docker inspect --format '{{.Image}}' test13)");
  const { passed } = await probe(checks.find((check) => check.kind === kind) ?? assert.fail(kind), sessions);
  assert.deepEqual([passed, await on(lab, 1, "docker", "rm", id)], [false, id]);
}
