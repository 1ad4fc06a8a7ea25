import {
  lossBy,
  type MountedVolume,
  type Rename,
  renamesBetween,
} from "../../host/data/renamedVolumes.ts";
import type { KeptData } from "../../internal/state/records/data.ts";
import { firstContainerOf } from "../plan/history.ts";
import type { Holding } from "../plan/types.ts";
import { currentHoldings, recordedSiteHoldings } from "./held.ts";
import type { RuleInput } from "./types.ts";

/**
 * Returns the volumes of an engine whose place in a service a volume takes that does not exist yet.
 * `component` is the name of the project's resource.
 */
export function lostByRenames(context: RuleInput, component: string): KeptData[] {
  const { plan, site, history, facts } = context;
  // A new `projectName` is the way to ask for empty volumes (moves.ts).
  if (!facts || history.record?.projectName !== plan.project.model.name) return [];
  const isMissing = ({ to }: Rename) => !facts.volumes.some(({ Name }) => Name === to);
  return site.services.flatMap(({ name: service }) => {
    const renames = renamesBetween(
      formerVolumesOf(context, service),
      volumesOf(site.holdings, service),
    );
    const user = { component, host: site.host ?? "its host", user: service };
    return renames.filter(isMissing).map((each) => lossBy(each, user));
  });
}

/** The record stands in for a container that somebody has removed. */
function formerVolumesOf(context: RuleInput, service: string): MountedVolume[] {
  const current = currentHoldings(context);
  if (current.some(({ kind, holder }) => kind === "container name" && holder === service))
    return volumesOf(current, service);
  const hasRun = firstContainerOf(context.history, service)?.hasBeenReady;
  return hasRun ? volumesOf(recordedSiteHoldings(context), service) : [];
}

const volumesOf = (holdings: readonly Holding[], service: string): MountedVolume[] =>
  holdings
    .filter(({ kind, holder }) => kind === "volume" && holder === service)
    .map(({ value, target = "" }) => ({ value, target }));
