import {
  endpointOf,
  isOnSameMachine,
  isSameMachine,
  type Machine,
  machineOf,
  recordedMachinesIn,
  recordedServicesIn,
} from "../../components/host/index.ts";
import {
  childUrn,
  EtcdQuorumRecord,
  inPlain,
  LOCAL_COMMAND,
  nameIn,
  type StoredResource,
  typeIn,
} from "../../components/internal/index.ts";
import { withoutLostServices } from "./composeRecord.ts";
import { referenceTo, without } from "./state.ts";

/** The steps that run on the workstation, but describe their component's object on a host. */
const LOCAL_STEPS: Readonly<Record<string, readonly string[]>> = {
  "dockernet:index:Container": ["volumes", "reconnect", "restart", "ready"],
  "dockernet:index:ServiceImage": ["pull", "trial"],
  "dockernet:index:ImageCopy": ["sent"],
};

/** Returns the resources that were on the lost machines. Their dependents elsewhere still exist. */
export function resourcesToForget(
  resources: readonly StoredResource[],
  lost: readonly Machine[],
): StoredResource[] {
  const machines = new Map(resources.map((each) => [each, machineOf(inPlain(each))]));
  const isLost = (machine: Machine): boolean => {
    if (machine.hostKey !== "") return lost.some((each) => isSameMachine(each, machine));
    // A program's own resource may pin no key.
    const pinned = [...machines.values()].filter((each): each is Machine =>
      Boolean(each?.hostKey && endpointOf(each) === endpointOf(machine)),
    );
    return pinned.length > 0 && pinned.every(isLost);
  };
  const dialling = resources.filter((each) => {
    const machine = machines.get(each);
    return machine !== undefined && isLost(machine) && !provesEtcdCluster(each);
  });
  const providers = dialling.map(referenceTo);
  const onHost = [
    ...dialling,
    ...resources.filter(({ provider = "" }) => providers.includes(provider)),
  ];

  // After an unfinished move, a component also has an object on the new host.
  const elsewhere = resources.filter(
    (each) => each.type !== LOCAL_COMMAND && !onHost.includes(each),
  );
  const emptied = onHost
    .filter(({ urn }) => !elsewhere.some((each) => each.urn === urn))
    .map(({ parent }) => parent);
  const records = recordsOfLostStores(resources, dialling);
  return resources.filter(
    (each) =>
      onHost.includes(each) ||
      records.includes(each.urn) ||
      (emptied.includes(each.parent) && isLocalStep(each)),
  );
}

/** A swarm service outlives the node that had its data. Returns the URNs of such services' records. */
function recordsOfLostStores(
  resources: readonly StoredResource[],
  dialling: readonly StoredResource[],
): string[] {
  const state = resources.map(inPlain);
  const lost = recordedMachinesIn(state).filter(({ resource }) =>
    dialling.some(({ urn }) => urn === resource.urn),
  );
  return recordedServicesIn(state)
    .filter(({ ids: [urn = ""] }) => typeIn(urn) === "dockernet:index:SwarmService")
    .filter(({ mounts }) => mounts.some((each) => lost.some((one) => isOnSameMachine(one, each))))
    .map(({ ids: [urn = ""] }) => childUrn(urn, LOCAL_COMMAND, `${nameIn(urn)}-data`));
}

/**
 * Without the record of a quorum, a member on the new machine would found an empty cluster. Pulumi
 * dials no host to delete that record.
 */
const provesEtcdCluster = (resource: StoredResource): boolean =>
  Boolean(EtcdQuorumRecord.read(inPlain(resource))?.members.length);

function isLocalStep({ urn, type, parent = "" }: StoredResource): boolean {
  const names = (LOCAL_STEPS[typeIn(parent)] ?? []).map((suffix) => `${nameIn(parent)}-${suffix}`);
  return type === LOCAL_COMMAND && names.includes(nameIn(urn));
}

/** Returns a state's resources as if the stack had never put anything on the lost machines. */
export function forgetMachines(
  resources: readonly StoredResource[],
  lost: readonly Machine[],
): StoredResource[] {
  const forgotten = resourcesToForget(resources, lost);
  return without(resources, forgotten).map((each) =>
    withoutLostServices(each, resources, forgotten),
  );
}
