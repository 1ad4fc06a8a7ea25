import { parseMachineId } from "../../internal/util/identity.ts";
import { formerServicesOf } from "../plan/formerServices.ts";
import { firstContainerOf, type History, serviceOf } from "../plan/history.ts";
import type { DataHolders } from "../plan/record.ts";

/** Data of the last update, on a resource that this update replaces. */
export interface LostData {
  /** The serial of the replaced VM or disk. */
  readonly serial: string;
  readonly service: string;
  readonly what: string;
}

/** Returns the data that a host loses if `now` are its holders. A project without `hosts` has the host "". */
export function dataLostOn(
  host: string,
  former: DataHolders,
  now: DataHolders,
  history: History,
): LostData[] {
  return formerServicesOf(history)
    .filter(({ machine = "" }) => parseMachineId(machine).host === host)
    .flatMap(({ name: service, stores }) => {
      const anonymous = (firstContainerOf(history, service)?.anonymousVolumes ?? []).map(
        ({ source, target }) => ({ kind: "volume", value: `${source} (${target})` }) as const,
      );
      return [...stores, ...anonymous]
        .filter(({ kind }) => former[kind] !== "" && former[kind] !== now[kind])
        .map(({ kind, value }) => ({
          serial: former[kind],
          service,
          what: `the ${kind} ${value}`,
        }));
    });
}

const entryOf = (resource: string, readyId = ""): string => `${resource} ${readyId}`;

/** Returns the value of `lostContainers` for the services that lose data. */
export function containersLosing(lost: readonly LostData[], history: History): string[] {
  const services: (string | undefined)[] = lost.map(({ service }) => service);
  return [...history.containers]
    .filter(([resource]) => services.includes(serviceOf(history.record, resource)))
    .map(([resource, { readyId }]) => entryOf(resource, readyId));
}

/** Returns a history in which no engine has created the mounts of these containers. */
export function withoutLostData(history: History, lostContainers: readonly string[]): History {
  const containers = [...history.containers].map(([resource, container]) => {
    const isLost = lostContainers.includes(entryOf(resource, container.readyId));
    return [resource, isLost ? { ...container, hasBeenReady: false } : container] as const;
  });
  return { ...history, containers: new Map(containers) };
}
