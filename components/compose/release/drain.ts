import { failUnlessSkipped } from "../../internal/pulumi/failingStep.ts";
import { reportUnknown } from "../../internal/pulumi/probing.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { abridged } from "../../internal/util/lists.ts";
import { quoteIfNeeded } from "../../internal/util/quote.ts";
import { causeOf } from "../../internal/util/userError.ts";
import { declaredNodes } from "../../swarm/cluster/declaredNodes.ts";
import { engineOnHost } from "../connect/ask.ts";
import { sshHostNamed } from "../connect/names.ts";
import { networkKeysOf } from "../model/services.ts";
import type { PlannedService, PlannedSite } from "../plan/types.ts";
import type { Surroundings } from "../prove/surroundings.ts";
import type { Forecast } from "./forecast.ts";

/**
 * Fails a preview or an update in which a container must attach to an overlay on a drained or a
 * paused node. The swarm attaches a container with a task, and only an active node gets new tasks.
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

  const drain = await lastingDrainOf(surroundings, site.host);
  if (!drain) return;
  const starting = [...stopped, ...(await forecast.renewalsOn(site))].filter(needsOverlay);
  if (starting.length === 0) return;
  const names = abridged([...new Set(starting.map((container) => container.name))]);
  const fact = `on ${site.host}: ${names} cannot attach to an overlay, because the node's availability is ${drain.availability}`;
  const reason = forTerminal(`${fact}. ${drain.fix}`);
  await failUnlessSkipped(component, `${name}-drained-${site.host}`, reason);
}

interface Drain {
  /** `drain` or `pause`. */
  readonly availability: string;
  readonly fix: string;
}

/** Returns undefined if the host's node is active once this update has applied its settings. */
async function lastingDrainOf(
  surroundings: Surroundings,
  host: string,
): Promise<Drain | undefined> {
  const { component, args } = surroundings.context;
  const declared = declaredNodes().get(sshHostNamed(args, host));
  if (declared) {
    const availability = (await valueIfKnown(declared.availability)) ?? "active";
    if (availability === "active") return undefined;
    return { availability, fix: `Give the node the availability "active"` };
  }
  try {
    return await drainInSwarm(surroundings, host);
  } catch (error) {
    await reportUnknown(`cannot tell whether ${host} is drained: ${causeOf(error)}`, component);
    return undefined;
  }
}

/** Asks the manager of a swarm that this program does not declare. */
async function drainInSwarm(
  { context: { component, args }, connected: { swarm } }: Surroundings,
  host: string,
): Promise<Drain | undefined> {
  if (!swarm) return undefined;
  const manager = await engineOnHost(component, sshHostNamed(args, swarm.manager));
  const member = await engineOnHost(component, sshHostNamed(args, host));
  const nodeId = (await member?.swarm())?.NodeID;
  if (!manager || !nodeId) return undefined;
  const availability = await manager.availabilityOf(nodeId);
  if (availability === "active") return undefined;
  const command = `docker node update --availability active ${quoteIfNeeded(nodeId)}`;
  return { availability, fix: `On a manager, run: ${command}` };
}
