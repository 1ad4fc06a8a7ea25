import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { Engine } from "../../host/engine/engine.ts";
import { probesOn, reportDrift, reportUnknown } from "../../internal/pulumi/probing.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { InspectedContainer } from "../../internal/util/inspected.ts";
import { quoteIfNeeded } from "../../internal/util/quote.ts";
import {
  type ContainerContext,
  inspectRecordedContainer,
  type RecordedContainer,
  reportUnchecked,
} from "../declare/context.ts";
import { runRepairStep } from "../declare/steps.ts";

type Networking = Pick<RecordedContainer, "networkMode" | "networksAdvanced">;
type Membership = pulumi.Unwrap<docker.types.input.ContainerNetworksAdvanced>;

/**
 * Declares the step `reconnect`, which reattaches a container that was disconnected from a network.
 * The provider does not detect the disconnection, and could repair it only by replacing the
 * container. This step runs before the provider's own step, which starts a stopped container and
 * would fail without the network. Returns true if the container was disconnected.
 */
export async function reconnect(context: ContainerContext, restarts = false): Promise<boolean> {
  const drift = await repairableDrift(context, restarts);
  await runRepairStep(
    context,
    "reconnect",
    drift ? reconnectCommands(drift.found, drift.lost, restarts) : [],
  );
  return drift !== undefined;
}

async function repairableDrift(
  { component, engine, old, inputs }: ContainerContext,
  restarts: boolean,
) {
  if (!engine || !old || inputs.attach || !probesOn()) return undefined;
  // In an update, awaiting the container's network inputs blocks until Pulumi has created those
  // networks. In a preview the inputs may be unknown, and the result is then undefined.
  const known = await valueIfKnown({
    networkMode: inputs.networkMode,
    networksAdvanced: inputs.networksAdvanced,
  });
  const drift = await findDrift(engine, known, old).catch((error: Error) =>
    reportUnchecked(error, component),
  );
  if (!drift) return undefined;
  const reason =
    `container ${old.name}: ` +
    `it has lost the network ${drift.lost.map(({ name }) => name).join(", ")}`;
  if (!pulumi.runtime.isDryRun() && drift.missing.length > 0) {
    await reportUnknown(
      `${reason}, which is gone; pulumi up --refresh creates it again`,
      component,
    );
    return undefined;
  }
  const stops = restarts && isRunning(drift.found);
  await reportDrift(stops ? `${reason}; reconnecting restarts the container` : reason, component);
  return drift;
}

/**
 * Returns the networks from which a container was disconnected (`lost`), and the names of the lost
 * networks that no longer exist on the engine (`missing`). Returns undefined if there is nothing to
 * reconnect.
 */
async function findDrift(engine: Engine, known: Networking | undefined, old: RecordedContainer) {
  const recorded = membershipsOf(old);
  const first = await inspectRecordedContainer(engine, old.id);
  // A container that has never started needs no reconnect, because Pulumi replaces that container.
  if (!first || first.State.Status === "created") return undefined;
  if (isRunning(first) && recorded.every(({ name }) => networksOf(first)[name])) return undefined;

  // In an update, inspect the container again: the replacement of a network may have deleted the
  // container since the first inspection.
  const found = pulumi.runtime.isDryRun() ? first : await engine.inspect(old.id);
  if (!found) return undefined;
  const networks = await engine.networks();
  const isListed = (name: string) => networks.some(({ Name }) => Name === name);
  // A swarm worker lists an overlay network only while a local container is attached to it, so in a
  // swarm an unlisted network may still exist.
  const isMissing = (name: string) =>
    !isListed(name) && !networks.some(({ Scope }) => Scope === "swarm");
  const isLost = ({ name }: Membership) => {
    const id = networksOf(found)[name]?.NetworkID;
    if (id === undefined) return true;
    // A stopped container refers to its network by id, so the container cannot find a network that
    // was recreated under the same name.
    const isStale = !isRunning(found) && id !== "" && !networks.some(({ ID }) => ID === id);
    return isStale && (isListed(name) || isMissing(name));
  };
  const lost = (known ? membershipsOf(known) : recorded)
    .filter((place) => recorded.some(({ name }) => name === place.name))
    .filter(isLost);
  if (lost.length === 0) return undefined;
  const missing = lost.map(({ name }) => name).filter(isMissing);
  return { found, lost, missing };
}

const isRunning = ({ State }: InspectedContainer): boolean =>
  ["running", "paused"].includes(State.Status);
const networksOf = ({ NetworkSettings }: InspectedContainer) => NetworkSettings.Networks ?? {};

function membershipsOf({ networkMode, networksAdvanced }: Networking): Membership[] {
  if (networksAdvanced?.length) return networksAdvanced;
  return networkMode === "bridge" || networkMode === "default" ? [{ name: "bridge" }] : [];
}

function connectOptions(membership: Membership): string[] {
  const values = {
    alias: membership.aliases,
    ip: membership.ipv4Address,
    ip6: membership.ipv6Address,
    "link-local-ip": membership.linkLocalIps,
    // The docker command reads this option as CSV.
    "driver-opt": membership.driverOpts?.map((option) => `"${option.replaceAll('"', '""')}"`),
    "gw-priority": membership.gwPriority,
  };
  return Object.entries(values).flatMap(([option, given]) =>
    [given || []].flat().map((value) => `--${option}=${value}`),
  );
}

function reconnectCommands(
  found: InspectedContainer,
  lost: readonly Membership[],
  restarts: boolean,
): string[] {
  const id = quoteIfNeeded(found.Id);
  const commands = lost.flatMap((membership) => {
    const { name } = membership;
    const options = connectOptions(membership);
    const connect = `attach network connect ${[...options, "--", name].map(quoteIfNeeded).join(" ")} ${id}`;
    return networksOf(found)[name]
      ? [`docker network disconnect --force -- ${quoteIfNeeded(name)} ${id}`, connect]
      : [connect];
  });
  // Stop the container before connecting it, instead of restarting it afterwards. A restart would
  // make the container leave the network once more, and an engine may lose a thread each time its
  // last container leaves an overlay network.
  return restarts && isRunning(found)
    ? [`docker stop ${id}`, ...commands, `attach start ${id}`]
    : commands;
}
