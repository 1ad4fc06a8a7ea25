import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { Engine } from "../lib/pulumi/engine.ts";
import { probesOn, reportDrift, reportUnknown } from "../lib/pulumi/probing.ts";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";
import type { InspectedContainer } from "../lib/util/inspected.ts";
import { word } from "../lib/util/quote.ts";
import { type ContainerContext, type RecordedContainer, survey } from "./context.ts";
import { repair } from "./steps.ts";

type Membership = pulumi.Unwrap<docker.types.input.ContainerNetworksAdvanced>;

/**
 * The step `reconnect`, for a container that has lost a network: the provider does not see that,
 * and could only replace it. This comes before the provider's step, which starts a stopped
 * container and would fail without its network. Returns whether it had lost one.
 */
export async function reconnect(context: ContainerContext, restarts = false): Promise<boolean> {
  const drift = await repairableDrift(context, restarts);
  await repair(context, "reconnect", drift ? reconnection(drift.found, drift.lost, restarts) : []);
  return drift !== undefined;
}

async function repairableDrift(
  { component, engine, old, inputs }: ContainerContext,
  restarts: boolean,
) {
  if (!engine || !old || inputs.attach || !probesOn()) return undefined;
  const drift = await findDrift(engine, inputs, old).catch((error: Error) =>
    reportUnknown(
      `cannot tell whether containers are still on their networks: ${error.message}`,
      component,
    ),
  );
  if (!drift) return undefined;
  const reason = `container ${old.name}: it has lost the network ${drift.lost.map(({ name }) => name).join(", ")}`;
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
 * The networks that a container has lost, and the names of those among them that the engine does
 * not have.
 */
async function findDrift(engine: Engine, inputs: docker.ContainerArgs, old: RecordedContainer) {
  const recorded = placesOf(old);
  // In an update these are known once the networks exist.
  const known = await valueIfKnown({
    networkMode: inputs.networkMode,
    networksAdvanced: inputs.networksAdvanced,
  });
  const first = await survey(engine, old.id);
  // One that has never started is replaced.
  if (
    !first ||
    first.State.Status === "created" ||
    (isRunning(first) && recorded.every(({ name }) => networksOf(first)[name]))
  )
    return undefined;

  // It may have been deleted since, with a network that was replaced.
  const found = pulumi.runtime.isDryRun() ? first : await engine.inspect(old.id);
  if (!found) return undefined;
  const networks = await engine.networks();
  const isListed = (name: string) => networks.some(({ Name }) => Name === name);
  // A worker of a swarm lists a network only while one of its containers is on it.
  const isMissing = (name: string) =>
    !isListed(name) && !networks.some(({ Scope }) => Scope === "swarm");
  const isLost = ({ name }: Membership) => {
    const id = networksOf(found)[name]?.NetworkID;
    if (id === undefined) return true;
    // A stopped container looks for its network by id, and does not find a new one of the same
    // name.
    const isStale = !isRunning(found) && id !== "" && !networks.some(({ ID }) => ID === id);
    return isStale && (isListed(name) || isMissing(name));
  };
  const lost = (known ? placesOf(known) : recorded)
    .filter((place) => recorded.some(({ name }) => name === place.name))
    .filter(isLost);
  return lost.length === 0
    ? undefined
    : { found, lost, missing: lost.map(({ name }) => name).filter(isMissing) };
}

const isRunning = ({ State }: InspectedContainer): boolean =>
  ["running", "paused"].includes(State.Status);
const networksOf = ({ NetworkSettings }: InspectedContainer) => NetworkSettings.Networks ?? {};

function placesOf({
  networkMode,
  networksAdvanced,
}: Pick<RecordedContainer, "networkMode" | "networksAdvanced">): Membership[] {
  if (networksAdvanced?.length) return networksAdvanced;
  return networkMode === "bridge" || networkMode === "default" ? [{ name: "bridge" }] : [];
}

function reconnection(
  found: InspectedContainer,
  lost: readonly Membership[],
  restarts: boolean,
): string[] {
  const id = word(found.Id);
  const commands = lost.flatMap(({ name, aliases = [], ipv4Address }) => {
    const options = [
      ...aliases.map((alias) => `--alias=${alias}`),
      ...(ipv4Address ? [`--ip=${ipv4Address}`] : []),
    ];
    const connect = `attach network connect ${[...options, "--", name].map(word).join(" ")} ${id}`;
    return networksOf(found)[name]
      ? [`docker network disconnect --force -- ${word(name)} ${id}`, connect]
      : [connect];
  });
  // Not a restart afterwards: each time that its last container leaves an overlay network, an
  // engine may lose a thread.
  return restarts && isRunning(found)
    ? [`docker stop ${id}`, ...commands, `attach start ${id}`]
    : commands;
}
