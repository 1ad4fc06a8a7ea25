import type { Outcome } from "../../container/declare/release.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { manualPage } from "../../internal/util/manualPage.ts";
import type { PlannedService } from "../plan/types.ts";

// A program that looks a name up only at its start, as nginx does for a plain `proxy_pass`, keeps
// sending to the address of a container that has been replaced.

interface Endpoint {
  readonly networkName: string;
  readonly ipAddress: string;
}

const endpointsOf = (found: InspectedContainer | undefined): Endpoint[] =>
  Object.entries(found?.NetworkSettings.Networks ?? {}).flatMap(([networkName, { IPAddress }]) =>
    IPAddress ? { networkName, ipAddress: IPAddress } : [],
  );

/** Returns the addresses that a service had before this update, and that no replica has now. */
async function lostEndpoints(replicas: readonly Outcome[]): Promise<Endpoint[]> {
  const started = replicas.filter(({ isStarted }) => isStarted);
  const before = started.flatMap(({ former, old }) =>
    former?.State.Status === "running" ? endpointsOf(former) : (old?.networkDatas ?? []),
  );
  if (before.length === 0) return [];
  const found = await Promise.all(replicas.map(({ engine, id = "" }) => engine?.inspect(id)));
  // A job has no address once it has ended.
  const now = found.flatMap(endpointsOf).map(({ ipAddress }) => ipAddress);
  if (now.length === 0) return [];
  return before.filter(({ ipAddress }) => ipAddress && !now.includes(ipAddress));
}

/** Returns a warning for each dependency whose address has changed while `dependent` kept running. */
export async function changedAddressWarnings(
  dependent: PlannedService,
  outcomesOf: (service: string) => readonly Outcome[],
): Promise<string[]> {
  const kept = outcomesOf(dependent.name).flatMap(({ isStarted, former }) =>
    !isStarted && former?.State.Status === "running" ? former : [],
  );
  if (kept.length === 0) return [];
  const networks = kept.flatMap(endpointsOf).map(({ networkName }) => networkName);
  const containers = kept.map(({ Name }) => Name.slice(1)).join(" ");
  const where = dependent.site.host === undefined ? "" : ` on ${dependent.site.host}`;
  const warnings: string[] = [];
  for (const other of Object.keys(dependent.declared.depends_on ?? {})) {
    const lost = (await lostEndpoints(outcomesOf(other)))
      .filter(({ networkName }) => networks.includes(networkName))
      .map(({ ipAddress }) => ipAddress);
    if (lost.length === 0) continue;
    warnings.push(
      `services.${other} has left the address ${lost.join(", ")} while ${dependent.name} kept running. ` +
        `If ${dependent.name} looks names up only at its start, as nginx does for a plain proxy_pass, ` +
        `run${where}: docker restart ${containers}\n` +
        `For later releases, let ${dependent.name} look the name up again ` +
        `(${manualPage("docs/guides/releases.md")}), ` +
        `or set services.${dependent.name}.depends_on.${other}.restart: true`,
    );
  }
  return warnings;
}
