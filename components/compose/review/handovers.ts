import { joinedContainerIds } from "../../internal/util/inspected.ts";
import { abridged } from "../../internal/util/lists.ts";
import { networkKeysOf } from "../model/services.ts";
import { collide, describeAsset, isData, keyOf } from "../plan/holdings.ts";
import type { Asset, Holding } from "../plan/types.ts";
import {
  currentHoldings,
  hasSameHolder,
  newHoldings,
  ownContainers,
  plannedHoldings,
  serviceLabelOf,
} from "./held.ts";
import { scaleToZeroAdvice } from "./leftVolumes.ts";
import type { Problem, RuleInput } from "./types.ts";

// Pulumi creates new resources before it deletes old resources, and replaces resources in no fixed
// order. If something passed from one holder to another in a single update, the new holder would
// fail to start, or two containers would write to the same data.

interface Handover {
  readonly from: Holding;
  readonly to: Holding;
}

export function handoverProblems(context: RuleInput): Problem[] {
  const planned = plannedHoldings(context);
  const current = currentHoldings(context).filter((held) => !(held.isStopped && isData(held)));
  const isStillShared = ({ from, to }: Handover) =>
    isData(from) && planned.some((kept) => collide(kept, to) && hasSameHolder(kept, from));
  const handovers = newHoldings(context)
    .flatMap((to) => current.filter((from) => collide(from, to)).map((from) => ({ from, to })))
    .filter((each) => !hasSameHolder(each.from, each.to) && !isStillShared(each));
  if (handovers.length === 0) return [];

  const blocked = handovers.filter(({ from }) => keepsAssignedAddress(context, from));
  return blocked.length > 0 ? blocked.map(addressProblem) : [twoUpdatesProblem(context, handovers)];
}

const addressKeyOf = (address: string) => (address.includes(":") ? "ipv6_address" : "ipv4_address");

/** True if the engine has assigned an address to a container, and may assign the address again. */
function keepsAssignedAddress(
  { site }: RuleInput,
  { kind, resource, scope, value }: Holding,
): boolean {
  if (kind !== "address") return false;
  const { key = "" } = site.networks.find(({ name }) => name === scope) ?? {};
  const { declared = {} } =
    site.services.find(({ containers }) => containers.some((each) => each.resource === resource)) ??
    {};
  return networkKeysOf(declared).includes(key) && !declared.networks?.[key]?.[addressKeyOf(value)];
}

const addressProblem = ({ from, to }: Handover): Problem => ({
  id: "taken",
  message:
    `${keyOf(to)}: ${keyOf(from)} has ${describeAsset(to)}, and could get that address again. ` +
    `Choose another address, or give ${keyOf(from)} another ${addressKeyOf(to.value)}`,
});

/** An edit of the Compose file that makes a service or network give up what it holds. */
interface Release {
  readonly edit: "scale to 0" | "remove port" | "change name" | "change subnet";
  /** The Compose key of the service or network. */
  readonly holder: string;
  readonly value: string;
}

const RELEASING_EDITS: Readonly<Record<Asset["kind"], Release["edit"]>> = {
  "container name": "scale to 0",
  "host port": "remove port",
  address: "scale to 0",
  volume: "scale to 0",
  folder: "scale to 0",
  "network name": "change name",
  subnet: "change subnet",
};

/**
 * The first edit starts from the deployed file, not from the refused file. In the refused file,
 * other services may already need the new holder, and would fail without that holder.
 */
function twoUpdatesProblem(context: RuleInput, handovers: readonly Handover[]): Problem {
  const needed = handovers.map(
    ({ from: { kind, holder, value } }): Release => ({
      edit: RELEASING_EDITS[kind],
      holder,
      value,
    }),
  );
  const stopped = withJoinedServices(
    context,
    needed.filter(({ edit }) => edit === "scale to 0").map(({ holder }) => holder),
  );
  const edits = needed.filter(({ edit, holder }) =>
    edit === "remove port" ? !stopped.includes(holder) : edit !== "scale to 0",
  );
  const reasons = groupedLines(
    handovers,
    ({ from, to }) => `${keyOf(to)} would take over from ${keyOf(from)}`,
    ({ to }) => describeAsset(to),
  );
  const firstEdit = [
    ...stopped.flatMap((service) => scaleToZeroAdvice(context, service)),
    ...groupedLines(edits, describeEdit, ({ value }) => value),
  ];
  const lines = [
    ...reasons,
    "Pulumi would create the new holder before it removes the old holder. Use two updates:",
    "  1. Undo this edit, make only these changes, and run up:",
    ...firstEdit.map((line) => `     ${line}`),
    "  2. Go back to this edit, and run up.",
  ];
  return { id: "handover", message: lines.join("\n") };
}

function describeEdit({ edit, holder }: Release): string {
  if (edit === "remove port") return `services.${holder}: remove from ports`;
  if (edit === "change name") return `networks.${holder}: set an unused name, in place of`;
  return `networks.${holder}: move the network and its fixed addresses to an unused subnet, away from`;
}

/** Returns a line `HEADING: VALUE, VALUE` for each distinct heading. */
function groupedLines<T>(
  items: readonly T[],
  headingOf: (item: T) => string,
  textOf: (item: T) => string,
): string[] {
  return [...new Set(items.map(headingOf))].map((heading) => {
    const values = items.filter((item) => headingOf(item) === heading).map(textOf);
    return `${heading}: ${abridged(values)}`;
  });
}

/** Adds the services that share a namespace of one of `services`, and cannot run alone. */
function withJoinedServices(context: RuleInput, services: readonly string[]): string[] {
  const containers = ownContainers(context);
  const all = new Set(services);
  for (const service of all) {
    const ids = containers.filter((each) => serviceLabelOf(each) === service).map(({ Id }) => Id);
    for (const container of containers) {
      if (joinedContainerIds(container).some((id) => ids.includes(id)))
        all.add(serviceLabelOf(container));
    }
  }
  return [...all];
}
