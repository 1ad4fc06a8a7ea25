import {
  type FactScript,
  type Finding,
  readFacts,
  shellScript,
} from "../../../components/internal/index.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { failWith, LabError } from "../../hosts/errors.ts";
import { runWithin } from "../../hosts/overSsh.ts";
import { stepFor } from "../../recovery/step.ts";
import { hasStore, type Outputs } from "../../verify/declared/outputs.ts";

const SCRIPT = new URL("endpoints.sh", import.meta.url);
/**
 * The time limits of `stale` and `release` in endpoints.sh, before scaling by a host's slowness.
 */
const STALE_MS = 60_000;
const RELEASE_MS = 180_000;

/**
 * Returns a step that removes stale network endpoints from the cluster store. A host crash leaves
 * such endpoints behind, and a stale endpoint keeps a container of the same name from starting.
 */
export async function endpointSteps(outputs: Outputs): Promise<Finding[]> {
  // Ignore a host that is unreachable, because the failed checks already report that host.
  const found = await Promise.all(
    withStore(outputs).map((host) => endpointsOn(host, "stale", STALE_MS).catch(() => [])),
  );
  const stale = found.flat();
  return stepFor(stale, {
    id: "endpoint-stale",
    what:
      "a crash, or a stop without a quorum of etcd, has left endpoints in the " +
      `cluster store, so containers cannot reuse their names: ${stale.join(", ")}`,
    fix:
      "docker network disconnect --force removes the endpoints, and an engine that " +
      "cannot attach containers after the crash is restarted; the containers keep " +
      "their networks",
    repair: () => release(withStore(outputs).filter((_, index) => found[index]?.length)),
  });
}

type StoreHost = readonly [name: string, access: HostAccess];

const withStore = (outputs: Outputs): StoreHost[] =>
  Object.entries(outputs.hosts).filter(([host]) => hasStore(outputs, host));

export const releaseEndpoints = (outputs: Outputs): Promise<void> => release(withStore(outputs));

async function release(hosts: readonly StoreHost[]): Promise<void> {
  const left = await Promise.all(hosts.map((host) => endpointsOn(host, "release", RELEASE_MS)));
  if (left.flat().length === 0) return;
  throw new LabError(
    `these endpoints could not be removed: ${left.flat().join(", ")}; check that etcd has a quorum`,
  );
}

/**
 * Runs endpoints.sh on a host to list (`stale`) or remove (`release`) stale Docker network
 * endpoints. Returns the stale endpoints that still exist.
 */
async function endpointsOn(
  [name, access]: StoreHost,
  call: FactScript["call"],
  limitMs: number,
): Promise<string[]> {
  const script = shellScript([{ script: SCRIPT, call }]);
  const printed = await runWithin(access, script, limitMs).catch(
    failWith(`the endpoints of ${name} could not be removed: `),
  );
  return readFacts(printed)
    .all("endpoint")
    .map((line) => `${line.split(" ")[0]} on ${name}`);
}
