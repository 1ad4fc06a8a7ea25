import { manualPage } from "../../internal/util/manualPage.ts";
import { type FormerService, formerServicesOf, formerStoresOf } from "../plan/formerServices.ts";
import { firstContainerOf, type History } from "../plan/history.ts";
import { continues, holdsData } from "../plan/stores.ts";
import type { ComposePlan, PlannedService, Store } from "../plan/types.ts";

/**
 * Returns a problem if the project gets a new name that `projectName` did not ask for, and for each
 * service that moves to another machine without its data. These checks need no engine.
 */
export function renameAndMoveProblems(plan: ComposePlan, history: History): string[] {
  if (!history.record) return [];
  const projectName = plan.project.model.name;
  const formerName = history.record.projectName;
  if (formerName !== projectName && !plan.project.isNamed) {
    return [
      `the project's name would change from ${formerName} to ${projectName}, ` +
        "and its services would start with new, empty volumes. " +
        `Set projectName to ${formerName} to keep the data, or to ${projectName} to start anew`,
    ];
  }
  const formerServices = formerServicesOf(history);
  return plan.services.flatMap(
    (service) => moveProblem(service, formerServices, plan, history) ?? [],
  );
}

function moveProblem(
  service: PlannedService,
  formerServices: readonly FormerService[],
  plan: ComposePlan,
  history: History,
): string | undefined {
  const { name, site } = service;
  for (const former of formerServices) {
    const { name: formerName, machine } = former;
    if (machine === site.machine) continue;
    const left = storesLeftWith(former, service, plan, history);
    const data = left.map(({ kind, value, source, target }) =>
      kind === "volume" ? `the volume ${value}` : `the folder ${source}, mounted at ${target}`,
    );
    if (formerName === name && firstContainerOf(history, name)?.anonymousVolumes.length)
      data.push("an anonymous volume");
    if (data.length === 0) continue;
    const hasFolder = left.some(({ kind }) => kind === "folder");
    return (
      `services.${name}: would move from ${machine ?? "this host"} to ${site.machine ?? "this host"} ` +
      `without ${formerName === name ? "its data" : `the data of ${formerName}`}: ${data.join(", ")}. ` +
      "Keep the service on the former host, " +
      (hasFolder ? "mark a folder that has no data with :ro, " : "") +
      `or move the data as in ${manualPage("docs/guides/from-compose.md#moving-a-service-with-data")}`
    );
  }
  return undefined;
}

/** Returns the stores of `service` whose data a former service had on another machine. */
function storesLeftWith(
  { name: formerName, stores: formerStores }: FormerService,
  service: PlannedService,
  plan: ComposePlan,
  history: History,
): Store[] {
  const recorded = history.record?.services ?? {};
  const stays = ({ name, site }: PlannedService): boolean =>
    Object.hasOwn(recorded, name) && recorded[name]?.machine === site.machine;
  const atHand = stays(service) ? formerStoresOf(history, service.name) : [];
  const stillMounted = plan.services.filter(stays).find(({ name }) => name === formerName)?.stores;
  // While a store keeps its service, the rules of a first deploy decide (plan/acrossHosts.ts).
  const elsewhere = formerStores.filter(
    ({ value }) => !stillMounted?.some((store) => store.value === value),
  );
  // A service that moves may name its folder in another way, as by the absolute path.
  const ownTargets = formerName === service.name ? recorded[formerName]?.writablePaths : [];
  return service.stores.filter(holdsData).filter((store) => {
    if (atHand.some(({ kind, value }) => kind === store.kind && value === store.value))
      return false;
    if (store.kind === "folder" && ownTargets?.includes(store.target)) return true;
    return elsewhere.some((former) => continues(store, former));
  });
}
