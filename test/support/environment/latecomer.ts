import assert from "node:assert/strict";
import { hostSessions } from "../../../lab/hosts/sshSessions.ts";
import { probe } from "../../../lab/verify/checks/probe.ts";
import type { Environment } from "./environment.ts";
import { on } from "./onNode.ts";

/**
 * Asserts that the check which tries a second test12 keeps one that someone makes after it has
 * looked.
 */
export async function keepsLatecomer(
  lab: Environment,
  kind: "duplicate" | "namesake",
): Promise<void> {
  const { checks, hosts } = await lab.outputs();
  const sessions = hostSessions(hosts);
  await sessions("docker-node2").containers();
  const id = await on(
    lab,
    2,
    "docker create --name test12 $(docker inspect --format '{{.Image}}' test13)",
  );
  const { passed } = await probe(
    checks.find((check) => check.kind === kind) ?? assert.fail(kind),
    sessions,
  );
  assert.deepEqual([passed, await on(lab, 2, `docker rm ${id}`)], [false, id]);
}
