import type { types } from "@pulumi/docker";
import type { Unwrap } from "@pulumi/pulumi";
import {
  type AnonymousVolume,
  ComposeRecord,
  VolumesRecord,
} from "../../internal/state/records/container.ts";
import { LOCAL_COMMAND, type StoredResource } from "../../internal/state/resource.ts";
import { ownerInLabels } from "../../internal/util/identity.ts";
import { childUrn, nameIn, typeIn } from "../../internal/util/urn.ts";
import {
  type FormerProject,
  formerProjectOf,
  keptVolumesOf,
  type ProjectRecord,
  parseRecord,
} from "./record.ts";
import { containerResource, PROJECT_TYPE } from "./resourceNames.ts";

const CONTAINER_TYPE = "docker:index/container:Container";
const IMAGE_TYPE = "docker:index/remoteImage:RemoteImage";
const NETWORK_TYPE = "docker:index/network:Network";

/** What the Pulumi state knows about a Compose project from earlier updates. */
export interface History {
  /** Undefined before the first `up`. */
  readonly record: FormerProject | undefined;
  /** The lines that name the data that a destroy keeps. */
  readonly keptData?: readonly string[] | undefined;
  /** The project's containers, keyed by resource name without the component's name. */
  readonly containers: ReadonlyMap<string, RecordedContainer>;
  /** The ids of the project's images, keyed like `containers`. */
  readonly images: ReadonlyMap<string, string>;
  /** Undefined until an update of a release with this output has finished. */
  readonly digests?: SettingsDigests | undefined;
  /** All containers and bridge networks of the stack, keyed by their id on the engine. */
  readonly objects: ReadonlyMap<string, RecordedObject>;
}

/** What the containers and networks were made from (release/settingsDigests.ts). */
export interface SettingsDigests {
  /** Keyed by the container's id. */
  readonly containers: Readonly<Record<string, string>>;
  /** Keyed by the network's name. */
  readonly networks: Readonly<Record<string, string>>;
}

interface RecordedContainer {
  /** Undefined, like `name` and `image`, if the state has only the container's steps. */
  readonly id?: string | undefined;
  readonly name?: string | undefined;
  readonly image?: string | undefined;
  /** True if the container has been ready, so the engine must have created its mounts. */
  readonly hasBeenReady: boolean;
  /** The id of the container that was ready last. */
  readonly readyId?: string | undefined;
  readonly anonymousVolumes: readonly AnonymousVolume[];
  readonly binds: readonly Unwrap<types.input.ContainerVolume>[];
  /** The mounts with options such as `nocopy`, which the provider takes in another input. */
  readonly mounts: readonly Unwrap<types.input.ContainerMount>[];
  readonly labels: readonly { readonly label: string; readonly value: string }[];
}

interface RecordedObject {
  /** The resource's name: without the component's name if the object is the project's own. */
  readonly resource: string;
  readonly isOwn: boolean;
}

/**
 * Reads a Compose project's history from the Pulumi state. `urns` are the URNs that the component
 * may have in the state. Throws a ComposeError if the project's record is unreadable.
 */
export function historyOf(urns: readonly string[], state: readonly StoredResource[]): History {
  const byUrn = new Map(state.map((stored) => [stored.urn, stored]));
  const recordStepOf = (project: string) =>
    ComposeRecord.read(byUrn.get(childUrn(project, LOCAL_COMMAND, `${nameIn(project)}-record`)));
  const recordAt = (project: string): ProjectRecord | undefined => {
    const step = recordStepOf(project);
    return step && parseRecord(step.plan);
  };
  const stored = urns.map(recordAt).find(Boolean);
  const otherProjects = state
    .filter(({ urn }) => typeIn(urn) === PROJECT_TYPE && !urns.includes(urn))
    .map(({ urn }) => ({ urn, record: recordAt(urn) }));

  // A URN does not name the parent, so `shop-db-web-1` may be a child of `shop` or of `shop-db`.
  const ownResource = ({ urn }: StoredResource): string | undefined => {
    const resource = urns.map((project) => resourceIn(project, urn)).find(Boolean);
    if (resource === undefined || otherProjects.length === 0) return resource;
    const isOfOther = otherProjects.some((other) =>
      lists(other.record, resourceIn(other.urn, urn)),
    );
    return isOfOther ? undefined : resource;
  };

  const objects = new Map<string, RecordedObject>();
  const containers = new Map<string, RecordedContainer>();
  const images = new Map<string, string>();
  for (const each of state) {
    const { urn, outputs } = each;
    const resource = ownResource(each);
    if ([CONTAINER_TYPE, NETWORK_TYPE].includes(typeIn(urn)))
      objects.set(`${outputs?.id}`, {
        resource: resource ?? nameIn(urn),
        isOwn: Boolean(resource),
      });
    if (resource !== undefined && typeIn(urn) === IMAGE_TYPE && outputs?.imageId)
      images.set(resource, `${outputs.imageId}`);
    if (resource === undefined || typeIn(urn) !== "dockernet:index:Container") continue;
    // A refresh drops a container that was removed by hand from the state, but keeps its steps.
    const child = (type: string, suffix = "") =>
      byUrn.get(childUrn(urn, type, nameIn(urn) + suffix));
    const container = child(CONTAINER_TYPE)?.outputs ?? {};
    const { volumes: binds, mounts, labels } = container;
    const { id, name, image } = container as Partial<Record<string, string>>;
    const ready = child(LOCAL_COMMAND, "-ready");
    const [readyId] = (ready?.outputs?.triggers ?? []) as string[];
    containers.set(resource, {
      id,
      name,
      image,
      hasBeenReady: ready !== undefined,
      readyId,
      anonymousVolumes: VolumesRecord.read(child(LOCAL_COMMAND, "-volumes"))?.anonymous ?? [],
      binds: Array.isArray(binds) ? binds : [],
      mounts: Array.isArray(mounts) ? mounts : [],
      labels: Array.isArray(labels) ? labels : [],
    });
  }
  const record =
    stored &&
    formerProjectOf(stored, {
      creators: [...containers.values()].flatMap(creatorOf),
      bindsOf: (service) => firstContainerOf({ record: stored, containers }, service)?.binds ?? [],
    });
  const keptText = urns.map(recordStepOf).find(Boolean)?.keptData;
  const keptData = keptText?.split("\n").filter(Boolean) ?? (record && keptVolumesOf(record));
  return { record, keptData, containers, images, objects, digests: digestsIn(urns, state) };
}

const creatorOf = ({ labels }: RecordedContainer): string | [] =>
  ownerInLabels(Object.fromEntries(labels.map(({ label, value }) => [label, value]))) ?? [];

export function digestsIn(
  urns: readonly string[],
  state: readonly StoredResource[],
): SettingsDigests | undefined {
  const stored = state.find(({ urn }) => urns.includes(urn))?.outputs?.digests;
  const { containers, networks } = (stored ?? {}) as Partial<SettingsDigests>;
  return containers && networks && { containers, networks };
}

/** Returns a resource's name without the project's name, if the URN fits a child of the project. */
function resourceIn(project: string, urn: string): string | undefined {
  const types = project.split("::").slice(0, 3).join("::");
  const prefix = `${nameIn(project)}-`;
  const fits = urn.startsWith(`${types}$`) && nameIn(urn).startsWith(prefix);
  return fits ? nameIn(urn).slice(prefix.length) : undefined;
}

function lists(record: ProjectRecord | undefined, resource: string | undefined): boolean {
  if (!record || resource === undefined) return false;
  const holdings = record.sites?.flatMap((site) => site.holdings) ?? [];
  return (
    serviceOf(record, resource) !== undefined || holdings.some((each) => each.resource === resource)
  );
}

type Services = Pick<ProjectRecord, "services">;

/** Returns the recorded service to which a container's resource belongs. */
export function serviceOf(record: Services | undefined, resource: string): string | undefined {
  return Object.entries(record?.services ?? {}).find(([name, { host }]) => {
    const number = Number.parseInt(resource.slice(name.length + 1), 10);
    return containerResource(name, number - 1, host) === resource;
  })?.[0];
}

/** Returns what the state knows about the first replica of a service of the last update. */
export const firstContainerOf = (
  { record, containers }: Pick<History, "containers"> & { readonly record: Services | undefined },
  service: string,
): RecordedContainer | undefined =>
  containers.get(containerResource(service, 0, record?.services[service]?.host));
