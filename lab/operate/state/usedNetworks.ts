import { hostId } from "../../../components/lib/util/nodeId.ts";
import { LabError } from "../../hosts/errors.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { operands, runOn, sh } from "../../hosts/shell.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { contextOf } from "../../verify/findings/context.ts";
import { undeclaredOn } from "../../verify/findings/undeclared.ts";
import { readOutputs } from "./outputs.ts";

/**
 * Refuses a destroy while somebody else's container is on a network of the environment. The engine
 * would refuse to remove that network, and Pulumi would stop with most of the environment deleted.
 * A host that does not answer is left to the destroy, which reports that host.
 */
export async function refuseUsedNetworks(environment: string): Promise<void> {
  const outputs = await readOutputs(environment).catch((error) => {
    // An environment that is not up, or whose outputs are from an older release.
    if (error instanceof LabError) return undefined;
    throw error;
  });
  if (!outputs) return;
  const hosts = contextOf(environment, outputs).hosts.filter(
    (host) => !isPracticeNode(outputs, host),
  );
  const found = await Promise.all(
    hosts.map((host) => ifSeen(foreignContainers(environment, outputs, host))),
  );
  const lines = found.flatMap((each) => each ?? []);
  if (lines.length === 0) return;
  throw new LabError(
    [
      `nothing was deleted: a network of ${environment} cannot be removed while it has a container that is not part of ${environment}.`,
      ...lines,
    ].join("\n"),
  );
}

/** A practice node is deleted with all that is inside. */
function isPracticeNode({ topology }: Outputs, { on }: ObservedHost): boolean {
  const node = topology.nodes.find(({ id }) => id === hostId(on));
  return node?.in !== undefined || node?.facts.machine !== undefined;
}

async function foreignContainers(
  environment: string,
  { topology }: Outputs,
  host: ObservedHost,
): Promise<string[]> {
  const undeclared = await undeclaredOn(environment, topology, host);
  return undeclared
    .filter(({ isForeign }) => isForeign)
    .map(({ container, network }) => {
      const fix = runOn(host.on, sh`docker network disconnect ${operands(network, container)}`);
      return `${container} is on ${network}. Stop that container, or disconnect it: ${fix}`;
    });
}
