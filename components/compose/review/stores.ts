import { normalizeContainerPath } from "../../container/args/mounts.ts";
import {
  declareServices,
  isDisposable,
  noteResources,
  onPlace,
  recordedMountsOf,
} from "../../host/data/ledger.ts";
import { placeOfEngine, placeOfHost } from "../../host/data/places.ts";
import { holdsData, type Mount, storesAmong } from "../../host/data/stores.ts";
import { engineOf } from "../../host/engine/engine.ts";
import { connection, possibleUrns } from "../../internal/pulumi/sdk.ts";
import { lastRunOfChild } from "../../internal/state/fromSdk.ts";
import { DataRecord, type RestingService } from "../../internal/state/records/data.ts";
import { parseMachineId } from "../../internal/util/identity.ts";
import { childUrn, nameIn } from "../../internal/util/urn.ts";
import { containersByMachine } from "../connect/formerMachines.ts";
import type { ConnectedPlan, ProjectContext } from "../connect/types.ts";
import { replicasOf } from "../model/services.ts";
import type { ComposeModel } from "../model/types.ts";
import { containerResource } from "../plan/resourceNames.ts";
import type { PlannedService, PlannedSite } from "../plan/types.ts";
import { absoluteHostPath } from "./held.ts";
import type { RuleInput, Survey } from "./types.ts";

// Tells the ledger the stores of all services at once, so that a refusal comes before any change.
// Each container later adds the anonymous volumes of its image.

/** Returns the URNs that a replica has had, or will have, on any of the project's hosts. */
async function idsOf(context: ProjectContext, service: string, replica: number): Promise<string[]> {
  const { component, args, history } = context;
  const formerHosts = [...containersByMachine(history).keys()].map((id) => parseMachineId(id).host);
  const hosts = new Set([undefined, ...Object.keys(args.hosts ?? {}), ...formerHosts]);
  const resources = [...hosts].map((host) => containerResource(service, replica, host));
  return (await possibleUrns(component)).flatMap((project) =>
    resources.map((each) =>
      childUrn(project, "dockernet:index:Container", `${nameIn(project)}-${each}`),
    ),
  );
}

/** Says early which services stay, because the project may wait for a resource that asks. */
export async function announceServices(
  context: ProjectContext,
  { services }: ComposeModel,
): Promise<void> {
  for (const [name, service] of Object.entries(services)) {
    for (let replica = 0; replica < Math.max(replicasOf(service), 1); replica += 1)
      noteResources(await idsOf(context, name, replica));
  }
}

/** Throws if a service would go on without its data. */
export async function declareStores(
  context: ProjectContext,
  { plan, connectionTo }: ConnectedPlan,
  surveys: ReadonlyMap<PlannedSite, Survey>,
): Promise<void> {
  const { component, history } = context;
  // A service may leave a host that is gone, or that only the arguments can still reach.
  for (const [name, host] of Object.entries(context.args.hosts ?? {})) {
    if (!plan.sites.some((site) => site.host === name)) await placeOfHost(host, name);
  }
  const ofSites = plan.sites.map(async (site) => {
    const { options, ssh } = connectionTo(site.host);
    const place = await placeOfEngine(await engineOf(component, options.provider), ssh, site.host);
    const rules = { plan, site, history, facts: surveys.get(site) };
    const ofReplicas = site.services.flatMap((planned) =>
      planned.containers.map(async ({ name, resource }, replica) => {
        const ids = await idsOf(context, planned.name, replica);
        const names = [name, planned.name];
        const service = { ids, component: context.name, title: `the container ${name}`, names };
        return onPlace(service, await mountsOf(rules, planned, resource, ids), place);
      }),
    );
    return Promise.all(ofReplicas);
  });
  await declareServices(component, (await Promise.all(ofSites)).flat());
}

async function mountsOf(
  rules: RuleInput,
  { stores, declared }: PlannedService,
  resource: string,
  ids: readonly string[],
): Promise<Mount[]> {
  const former = await recordedMountsOf(ids);
  // Only the host knows the folder that dockernet manages.
  const folderOf = (path: string): string =>
    (!rules.facts && former.find(({ name }) => name.endsWith(`/files/${path}`))?.name) ||
    absoluteHostPath(rules, path);
  const mountAt = (path: string) =>
    declared.volumes?.find(({ target }) => normalizeContainerPath(target) === path);
  const named = stores.map(({ kind, value, target, readOnly }) =>
    kind === "volume"
      ? {
          source: value,
          target,
          readOnly,
          volumeOptions: mountAt(normalizeContainerPath(target))?.volume,
        }
      : { type: "bind", source: folderOf(value), target, readOnly },
  );
  const anonymous = (rules.history.containers.get(resource)?.anonymousVolumes ?? []).filter(
    ({ target, ofImage }) => {
      const mount = mountAt(target);
      return mount ? mount.type === "volume" && !mount.source : ofImage;
    },
  );
  return storesAmong([...named, ...anonymous]);
}

/** Returns the services with stores that have no container after this update, for the record. */
export async function restingServices(
  context: ProjectContext,
  { plan }: ConnectedPlan,
): Promise<RestingService[] | undefined> {
  if (!connection()) return undefined;
  const step = await lastRunOfChild(await possibleUrns(context.component), "-record");
  const earlier = (DataRecord.read(step)?.resting ?? []).map(({ name }) => name);
  const known = new Set([...earlier, ...Object.keys(context.history.record?.services ?? {})]);
  const resting: RestingService[] = [];
  for (const name of [...known].sort()) {
    if (plan.services.some((each) => each.name === name)) continue;
    const recorded = await recordedMountsOf(await idsOf(context, name, 0));
    const mounts = recorded.filter((each) => holdsData(each) && !isDisposable(each.machine));
    const isRemoved = !Object.hasOwn(plan.project.model.services, name);
    if (mounts.length > 0) resting.push({ name, mounts, isRemoved });
  }
  return resting.length > 0 ? resting : undefined;
}
