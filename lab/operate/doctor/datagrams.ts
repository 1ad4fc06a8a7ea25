import { type NeededPort, type PathEnd, testPort } from "../../../components/host/index.ts";
import { type Finding, ok, skipped } from "../../../components/internal/index.ts";
import { runWithin } from "../../hosts/overSsh.ts";
import { findingsOn } from "./finding.ts";
import type { PlannedHost } from "./host.ts";

const TIMEOUT_MS = 15_000;

/** A UDP port that a running engine may have open. Such a port answers no probe. */
export interface UsedPort extends NeededPort {
  readonly from: PathEnd;
  readonly to: PathEnd;
}

export const pathEndOf = ({ name, address, access }: PlannedHost): PathEnd => ({
  name,
  address,
  run: (script) => runWithin(access, script, TIMEOUT_MS).catch(() => undefined),
});

/**
 * Counts the datagrams that arrive at each port, as `up` does. A receiver gets one test at a time,
 * because its kernel counts all datagrams together.
 */
export async function judgeUsedPorts(ports: readonly UsedPort[]): Promise<Finding[]> {
  const receivers = new Set(ports.map(({ to }) => to.name));
  const perReceiver = [...receivers].map(async (receiver) => {
    const findings: Finding[] = [];
    for (const used of ports.filter(({ to }) => to.name === receiver))
      findings.push(...findingsOn(used.from.name, await judgeUsedPort(used)));
    return findings;
  });
  return (await Promise.all(perReceiver)).flat();
}

async function judgeUsedPort({ from, to, port, use }: UsedPort): Promise<Finding[]> {
  const id = "peer-port";
  const subject = `${port} of ${to.name}, for ${use},`;
  const { fate, faults } = await testPort(from, to, { port, use });
  if (fate === "arrived") return [ok(id, `${subject} is reachable`)];
  if (fate === "unproven") return [skipped(id, `cannot determine whether ${subject} is reachable`)];
  return faults.map((fault) => ({ ...fault, id }));
}
