import type { KeptData } from "../../internal/state/records/data.ts";
import { parseMachineId } from "../../internal/util/identity.ts";
import { formerServicesOf } from "../plan/formerServices.ts";
import { firstContainerOf, type History, serviceOf } from "../plan/history.ts";
import type { DataHolders } from "../plan/record.ts";

export interface ServiceData extends Pick<KeptData, "kind" | "what" | "serial"> {
  readonly service: string;
}

/** Returns the data of the last update on a host. A project without `hosts` has the host "". */
export function dataOn(host: string, holders: DataHolders, history: History): ServiceData[] {
  return formerServicesOf(history)
    .filter(({ machine = "" }) => parseMachineId(machine).host === host)
    .flatMap(({ name: service, stores }) => {
      const anonymous = (firstContainerOf(history, service)?.anonymousVolumes ?? []).map(
        ({ source, target }) => ({ kind: "volume", value: `${source} (${target})` }) as const,
      );
      return [...stores, ...anonymous]
        .filter(({ kind }) => holders[kind] !== "")
        .map(({ kind, value }) => ({
          kind,
          what: `the ${kind} ${value} of ${service}`,
          serial: holders[kind],
          service,
        }));
    });
}

const entryOf = (resource: string, readyId = ""): string => `${resource} ${readyId}`;

/** Returns the value of `lostContainers` for the services that lose data. */
export function containersLosing(lost: readonly ServiceData[], history: History): string[] {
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
