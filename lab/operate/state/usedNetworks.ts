import { operands, runOn, sh } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { isPracticeNode, type Outputs } from "../../verify/declared/outputs.ts";
import { contextOf } from "../../verify/findings/context.ts";
import { undeclaredAttachmentsOn } from "../../verify/findings/undeclared.ts";
import { readOutputs } from "./outputs.ts";

/**
 * Throws before a destroy if a container that the environment does not own is attached to one of
 * the environment's networks. Docker would refuse to remove that network, and Pulumi would stop
 * with most of the environment deleted. Unreachable hosts are skipped, because the destroy reports
 * them.
 */
export async function refuseUsedNetworks(environment: string): Promise<void> {
  const outputs = await readOutputs(environment).catch((error) => {
    // Skip the search for foreign containers on the environment's networks if the environment is
    // not up, or its stack outputs are from an older release.
    if (error instanceof LabError) return undefined;
    throw error;
  });
  if (!outputs) return;
  // A destroy deletes a practice node with everything inside, so no container there can block it.
  const hosts = contextOf(environment, outputs).hosts.filter(
    ({ on }) => !isPracticeNode(outputs.topology, on),
  );
  const found = await Promise.all(
    hosts.map((host) => ignoreProbeError(foreignContainers(environment, outputs, host))),
  );
  const lines = found.flatMap((each) => each ?? []);
  if (lines.length === 0) return;
  throw new LabError(
    [
      `nothing was deleted: a network of ${environment} cannot be removed while ` +
        `it has a container that is not part of ${environment}.`,
      ...lines,
    ].join("\n"),
  );
}

async function foreignContainers(
  environment: string,
  { topology }: Outputs,
  host: ObservedHost,
): Promise<string[]> {
  const undeclared = await undeclaredAttachmentsOn(environment, topology, host);
  return undeclared
    .filter(({ isForeign }) => isForeign)
    .map(({ container, network }) => {
      const fix = runOn(host.on, sh`docker network disconnect ${operands(network, container)}`);
      return `${container} is on ${network}. Stop that container, or disconnect it: ${fix}`;
    });
}
