import { readScript } from "../../internal/shell/scriptText.ts";
import { EtcdMemberRecord } from "../../internal/state/records/etcd.ts";
import { SwarmNodeRecord } from "../../internal/state/records/swarm.ts";
import { DOCKER_PROVIDER, type StoredResource } from "../../internal/state/resource.ts";
import { typeIn } from "../../internal/util/urn.ts";
import { type Machine, resourcesOn } from "./recorded.ts";

// A new host key alone does not prove another machine, because people rotate keys.

export const TRACES = readScript(new URL("traces.sh", import.meta.url));

const DOCKER_OBJECTS = ["docker:index/container:Container", "docker:index/network:Network"];

/** Returns ids of which the machine must show at least one. Plain scripts leave no such id. */
export function expectedTraces(machine: Machine, state: readonly StoredResource[]): string[] {
  const own = resourcesOn(machine, state);
  const traces = own.flatMap(
    (each) => SwarmNodeRecord.read(each)?.id ?? EtcdMemberRecord.read(each)?.token ?? [],
  );
  if (!own.some(({ urn }) => typeIn(urn) === DOCKER_PROVIDER)) return traces;
  // A program cannot read which provider a resource has.
  const objects = state.filter(({ urn }) => DOCKER_OBJECTS.includes(typeIn(urn)));
  return [...traces, ...objects.map(({ outputs }) => String(outputs?.id))];
}

/** Judges the output of traces.sh. Returns an error if the output proves nothing. */
export function showsTrace(printed: string | Error, expected: readonly string[]): boolean | Error {
  if (printed instanceof Error) return printed;
  const lines = printed.split("\n");
  if (expected.some((trace) => lines.includes(trace))) return true;
  if (lines.includes("token is unreadable")) return new Error("its etcd's token cannot be read");
  return lines.includes("engine does not answer") && new Error("its engine does not answer");
}
