import { type FactScript, readFacts, shellScript } from "../observe/facts.ts";
import type { Finding } from "../observe/finding.ts";
import { runOverSsh } from "../observe/overSsh.ts";
import type { Outputs } from "../state/outputs.ts";
import { stepFor } from "./step.ts";

const SCRIPT = new URL("endpoints.sh", import.meta.url);
/** Time limits of both verbs on a host of usual speed. */
const LOOK_MS = 60_000;
const RELEASE_MS = 180_000;

/** Releases what a crash of a host has left in the cluster store, so that containers cannot start. */
export async function endpointSteps(outputs: Outputs): Promise<Finding[]> {
  const stale = await onHosts(outputs, "stale", LOOK_MS);
  return stepFor(stale, {
    id: "endpoint-stale",
    what: `a crash, or a stop without a quorum of etcd, has left endpoints in the cluster store, so that no container can have their names: ${stale.join(", ")}`,
    fix:
      "docker network disconnect --force removes the endpoints, and an engine that attaches no container after the crash " +
      "is started once more; the containers keep their networks",
    repair: () => releaseEndpoints(outputs),
  });
}

export async function releaseEndpoints(outputs: Outputs): Promise<void> {
  await onHosts(outputs, "release", RELEASE_MS);
}

/** Runs a verb of endpoints.sh on every host with a member; returns the endpoints that it prints. */
async function onHosts({ hosts, topology }: Outputs, call: FactScript["call"], limitMs: number): Promise<string[]> {
  const withStore = Object.entries(hosts).filter(([name]) =>
    topology.nodes.some(({ kind, name: member }) => kind === "member" && member === name),
  );
  const found = await Promise.all(
    withStore.map(async ([name, access]) => {
      const { slowness = 1 } = access;
      const script = shellScript([{ script: SCRIPT, call }], slowness);
      const printed = await runOverSsh(access, script, { timeoutMs: limitMs * slowness }).catch(() => "");
      return readFacts(printed)
        .all("endpoint")
        .map((line) => `${line.split(" ")[0]} on ${name}`);
    }),
  );
  return found.flat();
}
