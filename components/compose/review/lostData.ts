import { parseMachineId } from "../../lib/util/identity.ts";
import { formerServicesOf } from "../plan/formerServices.ts";
import { firstContainerOf, type History, serviceOf } from "../plan/history.ts";
import type { DataHolders } from "../plan/record.ts";

/** Data of the last update, on a resource that this update replaces. */
export interface LostData {
  /** The id of the replaced resource. */
  readonly holderId: string;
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
          holderId: former[kind],
          service,
          what: `the ${kind} ${value}`,
        }));
    });
}

/** Returns a history in which no engine has created the mounts of the services that lose data. */
export function withoutLostData(history: History, lost: readonly LostData[]): History {
  const containers = [...history.containers].map(([resource, container]) => {
    const hasLost = lost.some(({ service }) => service === serviceOf(history.record, resource));
    return [resource, hasLost ? { ...container, hasBeenReady: false } : container] as const;
  });
  return { ...history, containers: new Map(containers) };
}
