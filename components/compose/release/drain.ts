import { failUnlessSkipped } from "../../lib/pulumi/failingStep.ts";
import { reportUnknown } from "../../lib/pulumi/probing.ts";
import { valueIfKnown } from "../../lib/pulumi/sdk.ts";
import { forTerminal } from "../../lib/util/controlCharacters.ts";
import { abridged } from "../../lib/util/lists.ts";
import { quoteIfNeeded } from "../../lib/util/quote.ts";
import { causeOf } from "../../lib/util/userError.ts";
import { declaredNodes } from "../../swarm-cluster/declaredNodes.ts";
import { engineOnHost } from "../connect/ask.ts";
import { sshHostNamed } from "../connect/names.ts";
import { networkKeysOf } from "../model/services.ts";
import type { PlannedService, PlannedSite } from "../plan/types.ts";
import type { Surroundings } from "../prove/surroundings.ts";
import type { Forecast } from "./forecast.ts";

/**
 * Fails a preview or an update in which a container must attach to an overlay on a drained node.
 * The swarm attaches a container with a task, and a drained node gets no tasks.
 */
export async function refuseDrain(
  surroundings: Surroundings,
  forecast: Forecast,
  site: PlannedSite,
): Promise<void> {
  const { component, name } = surroundings.context;
  const overlayKeys = site.networks
    .filter(({ driver }) => driver === "overlay")
    .map(({ key }) => key);
  if (site.host === undefined || overlayKeys.length === 0) return;
  const needsOverlay = ({ service }: { service: PlannedService }): boolean =>
    networkKeysOf(service.declared).some((key) => overlayKeys.includes(key));
  const stopped = forecast.stoppedOn(site);
  if (![...stopped, ...(await forecast.possibleRenewalsOn(site))].some(needsOverlay)) return;

  const fix = await fixOfDrain(surroundings, site.host);
  if (fix === undefined) return;
  const starting = [...stopped, ...(await forecast.renewalsOn(site))].filter(needsOverlay);
  if (starting.length === 0) return;
  const names = abridged([...new Set(starting.map((container) => container.name))]);
  const fact = `on ${site.host}: the swarm's node is drained, so ${names} cannot attach to an overlay`;
  await failUnlessSkipped(
    component,
    `${name}-drained-${site.host}`,
    forTerminal(`${fact}. ${fix}`),
  );
}

/** Returns how to end the host's drain, or undefined if no drain outlasts this update. */
async function fixOfDrain(surroundings: Surroundings, host: string): Promise<string | undefined> {
  const { component, args } = surroundings.context;
  const declared = declaredNodes().get(sshHostNamed(args, host));
  if (declared) {
    const isDrained = (await valueIfKnown(declared.availability)) === "drain";
    return isDrained ? `Give the node the availability "active" or "pause"` : undefined;
  }
  try {
    const nodeId = await drainedNodeOf(surroundings, host);
    if (nodeId === undefined) return undefined;
    return `On a manager, run: docker node update --availability pause ${quoteIfNeeded(nodeId)}`;
  } catch (error) {
    await reportUnknown(`cannot tell whether ${host} is drained: ${causeOf(error)}`, component);
    return undefined;
  }
}

/** Returns the id of the host's node, if the swarm's manager says that the node is drained. */
async function drainedNodeOf(
  { context: { component, args }, connected: { swarm } }: Surroundings,
  host: string,
): Promise<string | undefined> {
  if (!swarm) return undefined;
  const manager = await engineOnHost(component, sshHostNamed(args, swarm.manager));
  const member = await engineOnHost(component, sshHostNamed(args, host));
  const nodeId = (await member?.swarm())?.NodeID;
  if (!manager || !nodeId) return undefined;
  return (await manager.availabilityOf(nodeId)) === "drain" ? nodeId : undefined;
}
