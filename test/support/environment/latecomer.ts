import assert from "node:assert/strict";
import { hostSessions } from "../../../lab/hosts/sshSessions.ts";
import { probe } from "../../../lab/verify/checks/probe.ts";
import type { Environment } from "./environment.ts";
import { on } from "./onNode.ts";

/**
 * Tests a race in the check that tries to create a second container named test12. Someone else
 * creates a test12 after the check has listed the host's containers. The check must then fail, and
 * must not remove that container.
 */
export async function assertKeepsRacingContainer(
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
