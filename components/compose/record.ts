import { childUrn, nameIn } from "../lib/util/urn.ts";
import { ComposeError } from "./command.ts";
import { bindsOf, type Project } from "./readProject.ts";
import { containerNames, namedVolumesOf, runningServices } from "./services.ts";

// A Compose project stores a record of its name and services in the Pulumi state. The next update
// compares the project with that record, and refuses changes that would start a service without its
// data.

export const PROJECT_TYPE = "dockernet:index:ComposeProject";
const COMMAND_TYPE = "command:local:Command";

export interface RecordedService {
  /**
   * The name of the host that runs the Compose service. Set only if the lab `app` has assigned the
   * service to a host.
   */
  readonly host?: string | undefined;
  /**
   * An id of the machine that runs the Compose service. A different machine may take over a host
   * name, so this id is used to detect that the service has moved.
   */
  readonly machine?: string | undefined;
  /** The named volumes that the service mounts. */
  readonly volumes: readonly string[];
  /**
   * The container paths of the service's writable bind mounts, through which the service can store
   * data on its host.
   */
  readonly writablePaths: readonly string[];
  readonly containers: readonly string[];
  /** The service's fixed host ports from the Compose file, each as `PORT/PROTOCOL`. */
  readonly ports: readonly string[];
}

/**
 * The record that a Compose project stores in the Pulumi state. Readers ignore unknown keys,
 * because a later release may add keys.
 */
export interface ProjectRecord {
  readonly projectName: string;
  readonly services: Readonly<Record<string, RecordedService>>;
}

/**
 * Returns the name of the host on which a Compose service runs, and the id of the machine behind
 * that name.
 */
export type PlaceOf = (service: string) => Pick<RecordedService, "host" | "machine">;

/** A resource as recorded in the Pulumi state. */
interface Stored {
  readonly urn: string;
  readonly outputs?: Readonly<Record<string, unknown>> | undefined;
}

export const recordName = (component: string): string => `${component}-record`;

/**
 * Returns the Pulumi resource name of a service's container. The name includes the host, so a
 * service that moves to another host is a new resource, and starts on the new host before it stops
 * on the old host.
 */
export const containerResourceName = (
  component: string,
  service: string,
  replica: number,
  host: string | undefined,
): string => `${component}-${service}-${replica + 1}${hostSuffix(host)}`;

export const hostSuffix = (host: string | undefined): string =>
  host === undefined ? "" : `-${host}`;

export function recordOf(project: Project, placeOf: PlaceOf): ProjectRecord {
  const { model } = project;
  const services = runningServices(model).map(([name, service]): [string, RecordedService] => {
    const { host, machine } = placeOf(name);
    const fixedPorts = (service.ports ?? []).filter(({ published }) => Number(published) > 0);
    const writableBinds = bindsOf(project, name).filter(({ readOnly }) => !readOnly);
    return [
      name,
      {
        host,
        machine,
        volumes: [...namedVolumesOf(model, service).values()],
        writablePaths: writableBinds
          .map(({ target }) => target)
          .filter((target) => !target.endsWith(".sock")),
        containers: containerNames(model, name, service),
        ports: fixedPorts.map(({ published, protocol = "tcp" }) => `${published}/${protocol}`),
      },
    ];
  });
  return { projectName: model.name, services: Object.fromEntries(services) };
}

/** What the Pulumi state records about a Compose project from the previous update. */
export interface PreviousProjectState {
  readonly record: ProjectRecord;
  /** Returns true if the service's containers have anonymous volumes. */
  hasAnonymousVolumes(service: string): boolean;
  /**
   * The named volumes of the services that have been ready at least once. The engine must have
   * created these volumes, so a missing volume means lost data.
   */
  readonly usedVolumes: readonly string[];
}

/**
 * Reads a Compose project's record from the Pulumi state. `urns` are the URNs that the component
 * may have in the state. Returns undefined before the first `up`, and throws if the record is
 * unreadable.
 */
export function previousProjectStateOf(
  urns: readonly string[],
  state: readonly Stored[],
): PreviousProjectState | undefined {
  const variablesOf = (urn: string) =>
    state.find((resource) => resource.urn === urn)?.outputs?.environment as
      | Record<string, unknown>
      | undefined;
  const recordAt = (urn: string) =>
    variablesOf(childUrn(urn, COMMAND_TYPE, recordName(nameIn(urn))));
  const component = urns.find(recordAt);
  if (component === undefined) return undefined;
  const record = parseRecord(recordAt(component)?.RECORD);
  // Search the Pulumi state for the container's helper resources (`-ready`, `-volumes`) instead of
  // the container. If a container is removed by hand, a refresh drops the container from the state
  // but keeps those resources.
  const stepOf = (service: string, step: string): string => {
    const name = containerResourceName(
      nameIn(component),
      service,
      0,
      record.services[service]?.host,
    );
    return childUrn(
      childUrn(component, "dockernet:index:Container", name),
      COMMAND_TYPE,
      `${name}-${step}`,
    );
  };
  const hasBeenReady = (service: string) =>
    state.some(({ urn }) => urn === stepOf(service, "ready"));
  return {
    record,
    hasAnonymousVolumes: (service) =>
      (variablesOf(stepOf(service, "volumes"))?.VOLUMES ?? "[]") !== "[]",
    usedVolumes: Object.entries(record.services).flatMap(([name, { volumes }]) =>
      hasBeenReady(name) ? volumes : [],
    ),
  };
}

function parseRecord(text: unknown): ProjectRecord {
  const isList = (value: unknown) => Array.isArray(value);
  try {
    const record: ProjectRecord = JSON.parse(text as string);
    const lists = Object.values(record.services).flatMap((each) => [
      each.volumes,
      each.writablePaths,
      each.containers,
      each.ports,
    ]);
    if (typeof record.projectName === "string" && lists.every(isList)) return record;
  } catch {
    // If the Compose project's record in the Pulumi state cannot be parsed, fall through to the
    // error that reports an unreadable record.
  }
  throw new ComposeError(
    "the state's record of the Compose project cannot be read, so nothing was changed. " +
      "If a newer dockernet wrote the state, " +
      "upgrade dockernet. If the state was edited, import the original with pulumi stack import",
  );
}

/**
 * Returns a message for each forbidden change to a Compose project since the previous update: a new
 * project name that `projectName` did not ask for, a service that moves to another machine without
 * its data, or a container name or host port that a departing service still holds.
 */
export function changeProblems(
  project: Project,
  now: ProjectRecord,
  last: PreviousProjectState | undefined,
): string[] {
  if (!last) return [];
  const was = last.record.projectName;
  if (was !== now.projectName && !project.isNamed) {
    return [
      `the project's name would change from ${was} to ${now.projectName}, ` +
        "and its services would start with new, empty volumes. " +
        `Set projectName to ${was} to keep the data, or to ${now.projectName} to start anew`,
    ];
  }
  return Object.entries(now.services).flatMap(([name, service]) => [
    ...moveProblems(name, service, last),
    ...successorProblems(name, service, now, last.record),
  ]);
}

function moveProblems(
  name: string,
  service: RecordedService,
  last: PreviousProjectState,
): string[] {
  const elsewhere = Object.entries(last.record.services).filter(
    ([, { machine }]) => machine !== service.machine,
  );
  for (const [formerName, former] of elsewhere) {
    const data = former.volumes
      .filter((volume) => service.volumes.includes(volume))
      .map((volume) => `the volume ${volume}`);
    if (formerName === name) {
      const paths = former.writablePaths.filter((path) => service.writablePaths.includes(path));
      data.push(...paths.map((path) => `the writable mount ${path}`));
      if (last.hasAnonymousVolumes(name)) data.push("an anonymous volume");
    }
    if (data.length === 0) continue;
    const from = former.machine ?? "this host";
    const to = service.machine ?? "this host";
    return [
      `services.${name}: would move from ${from} to ${to} without its data: ` +
        `${data.join(", ")}. Keep the service on its host, ` +
        "mark a mount that has no data with :ro, " +
        "or move the data as in docs/guides/from-compose.md#moving-a-service-with-data",
    ];
  }
  return [];
}

/**
 * Returns an error message if a Compose service needs the container name or host port of another
 * service that the same update removes from that machine. Pulumi creates new resources before it
 * deletes old resources, so the name or port would still be taken.
 */
function successorProblems(
  name: string,
  service: RecordedService,
  now: ProjectRecord,
  last: ProjectRecord,
): string[] {
  const stays = (other: string) =>
    Object.hasOwn(now.services, other) && now.services[other]?.machine === service.machine;
  const leaving = Object.entries(last.services).filter(
    ([other, { machine }]) => machine === service.machine && !stays(other),
  );
  return leaving.flatMap(([formerName, former]) => {
    const container = service.containers.find((each) => former.containers.includes(each));
    const port = service.ports.find((each) => former.ports.includes(each));
    if (container === undefined && port === undefined) return [];
    const taken =
      container === undefined ? `the host port ${port}` : `the container name ${container}`;
    return (
      `services.${name}: needs ${taken}, ` +
      `which the service ${formerName} holds until the end of this update. ` +
      `Run one update with scale: 0 for ${name}, then remove that key`
    );
  });
}
