import { StorageRecord, VolumesRecord } from "../../internal/state/records/container.ts";
import { DataRecord, PracticeRecord, type Store } from "../../internal/state/records/data.ts";
import {
  EtcdMemberRecord,
  EtcdQuorumRecord,
  EtcdRosterRecord,
} from "../../internal/state/records/etcd.ts";
import { SwarmNodeRecord, SwarmServiceRecord } from "../../internal/state/records/swarm.ts";
import { remoteEngineRecordOf } from "../../internal/state/records/vm.ts";
import {
  DOCKER_PROVIDER,
  LOCAL_COMMAND,
  type StoredResource,
  stepNameOf,
} from "../../internal/state/resource.ts";
import { COMPOSE_SERVICE } from "../../internal/util/dockerNames.ts";
import { MACHINE_LABEL, parseMachineId } from "../../internal/util/identity.ts";
import { cached } from "../../internal/util/objects.ts";
import { childUrn, nameIn, parentUrn, typeIn, typesIn } from "../../internal/util/urn.ts";
import { machineOf } from "../machines/recorded.ts";
import {
  type ContainerMounts,
  type Mount,
  mountsAt,
  type Place,
  PRACTICE_MACHINE,
  type Service,
  serialOfEngine,
  serialOfHost,
  storesAmong,
  storesOfContainer,
  WORKSTATION,
} from "./stores.ts";

// Reads the services and their stores from the state of any release.

type State = readonly StoredResource[];

const CONTAINER_TYPES = ["Container", "LabContainer", "PublishedService"].map(
  (name) => `dockernet:index:${name}`,
);

export const isOfPracticeNode = (urn: string): boolean =>
  typesIn(urn).some((type) => /^dockernet:index:Practice(Node|Vm)$/.test(type));

/** A Docker provider or a remote script, and the machine that it reaches. */
export interface RecordedMachine extends Pick<Store, "machine" | "host" | "port"> {
  readonly resource: StoredResource;
}

const knownMachines = new WeakMap<State, RecordedMachine[]>();

export function recordedMachinesIn(state: State): RecordedMachine[] {
  return cached(knownMachines, state, () => {
    const nodes = PracticeRecord.readAll(state.filter(({ urn }) => isOfPracticeNode(urn)));
    return state.flatMap((resource): RecordedMachine[] => {
      const dialled = machineOf(resource);
      const isProvider = resource.type === DOCKER_PROVIDER;
      const endpoint = (resource.outputs?.context || resource.outputs?.host) as string | undefined;
      if (!dialled)
        return isProvider ? [{ resource, machine: serialOfEngine(endpoint), host: "" }] : [];
      const engine = isProvider
        ? state.find(({ urn }) => urn === parentUrn(resource.urn))
        : undefined;
      const { vmSerial = dialled.vmSerial, vmTrigger = dialled.identity } = engine
        ? remoteEngineRecordOf(engine)
        : {};
      const isPractice = nodes.some(({ address }) => address === dialled.address);
      const serial = vmSerial ?? serialOfHost(vmTrigger ?? dialled.address);
      const machine = isPractice ? PRACTICE_MACHINE : serial;
      return [{ resource, machine, host: "", port: dialled.port }];
    });
  });
}

/** A cluster also names the steps whose replacement deletes data. */
export interface RecordedService extends Service {
  readonly memberSteps?: Readonly<Record<string, string>>;
}

export function recordedServicesIn(state: State): RecordedService[] {
  const practiceIds = state
    .filter(({ urn }) => isOfPracticeNode(urn))
    .map((each) => each.outputs?.id);
  const services = state.flatMap(({ urn }): RecordedService[] => {
    if (CONTAINER_TYPES.includes(typeIn(urn))) return containerAt(urn, state);
    if (typeIn(urn) === "dockernet:index:SwarmService") return swarmServiceAt(urn, state);
    if (typeIn(urn) === "dockernet:index:ComposeProject") return restingServicesAt(urn, state);
    return typeIn(urn) === "dockernet:index:EtcdCluster" ? clusterAt(urn, state) : [];
  });
  const isDisposable = ({ machine }: Store): boolean =>
    machine === PRACTICE_MACHINE || (machine !== undefined && practiceIds.includes(machine));
  return services.map((each) => ({
    ...each,
    mounts: each.mounts.filter((mount) => !isDisposable(mount)),
  }));
}

const stepOf = (state: State, parent: string, suffix: string, type = LOCAL_COMMAND) =>
  state.find(({ urn }) => urn === childUrn(parent, type, nameIn(parent) + suffix));

/** A component's script may be named `NAME@HOST`, and the first release has nested the script. */
const scriptsOf = (state: State, parent: string, name: string): State =>
  state.filter(
    (each) =>
      each.urn.startsWith(`${parent.split("::", 3).join("::")}$`) && stepNameOf(each) === name,
  );

interface ContainerOutputs extends ContainerMounts {
  readonly name?: string;
  readonly image?: string;
  readonly labels?: readonly { readonly label: string; readonly value: string }[];
}

function containerAt(urn: string, state: State): Service[] {
  const step = stepOf(state, urn, "-volumes");
  const container: ContainerOutputs | undefined = stepOf(
    state,
    urn,
    "",
    "docker:index/container:Container",
  )?.outputs;
  if (!step && !container) return [];
  const labelled = (key: string) => container?.labels?.find(({ label }) => label === key)?.value;
  const composeService = labelled(COMPOSE_SERVICE);
  const name = container?.name ?? nameIn(urn);
  const inferred = (): Service["mounts"] => {
    const place = formerPlaceOf(step, labelled(MACHINE_LABEL), state);
    return mountsAt(place, container ? storesOfContainer(container) : storesOfStep(step));
  };
  const service = {
    ids: [urn],
    component: nameIn(urn),
    title: `the container ${name}`,
    names: composeService ? [name, composeService] : [name, nameIn(urn)],
    image: container?.image,
    mounts: DataRecord.read(step)?.mounts ?? inferred(),
  };
  const project = composeService === undefined ? undefined : projectOf(urn, state);
  return [{ ...service, component: project ?? service.component }];
}

/** A URN does not name the parent, so the project with the longest fitting name is taken. */
function projectOf(container: string, state: State): string | undefined {
  const projects = state.filter(({ urn }) => typeIn(urn) === "dockernet:index:ComposeProject");
  const names = projects.map(({ urn }) => nameIn(urn));
  return names.sort().findLast((name) => nameIn(container).startsWith(`${name}-`));
}

/** A refresh drops a container that somebody has removed, and keeps the container's steps. */
function storesOfStep(step: StoredResource | undefined): Mount[] {
  const named = (StorageRecord.read(step)?.storage ?? []).map(({ kind, value }) => ({
    type: kind === "folder" ? "bind" : "volume",
    source: value,
  }));
  return storesAmong([...named, ...(VolumesRecord.read(step)?.anonymous ?? [])]);
}

/** Returns as much of a container's place as 2.0.0 or an older release has recorded. */
function formerPlaceOf(step: StoredResource | undefined, label = "", state: State = []): Place {
  const data = DataRecord.read(step)?.formerData ?? [];
  const { host, identity } = parseMachineId(label);
  const atAddress = recordedMachinesIn(state).find(
    ({ resource }) => identity !== undefined && machineOf(resource)?.address === identity,
  );
  const labelled = atAddress?.machine ?? (identity && serialOfHost(identity));
  const serialOf = (kind: Store["kind"]) => data.find((each) => each.kind === kind)?.serial;
  return {
    host: data[0]?.host ?? host,
    volume: serialOf("volume") ?? labelled,
    folder: serialOf("folder") ?? labelled,
  };
}

function swarmServiceAt(urn: string, state: State): Service[] {
  const name = nameIn(urn);
  const step = stepOf(state, urn, "-data");
  const [last] = SwarmServiceRecord.readAll(scriptsOf(state, urn, name));
  if (!step && !last) return [];
  const { mounts, node } = DataRecord.read(step) ?? {};
  const inferred = (): Service["mounts"] => {
    // Each node of a service with `volumePerNode` has a cache.
    if (node === "") return [];
    const place = { ...formerPlaceOf(step), host: node ?? "" };
    const onNode = recordedMachinesIn(state).find(
      ({ resource }) => SwarmNodeRecord.read(resource) && stepNameOf(resource).endsWith(`-${node}`),
    );
    const ofHost = (serial: string | undefined) =>
      serial?.startsWith("node-") ? (onNode?.machine ?? serial) : serial;
    const onHost = { ...place, volume: ofHost(place.volume), folder: ofHost(place.folder) };
    return mountsAt(onHost, storesAmong(last?.mounts ?? []));
  };
  const serviceName = last?.serviceName ?? name;
  const names = [serviceName, name];
  const service = { ids: [urn], component: name, title: `the service ${serviceName}`, names };
  return [{ ...service, image: last?.image, mounts: mounts ?? inferred() }];
}

/** Returns the id of a Compose service's first replica, whatever its host. */
const idOfComposeService = (project: string, service: string): string =>
  childUrn(project, "dockernet:index:Container", `${nameIn(project)}-${service}-1`);

function restingServicesAt(project: string, state: State): Service[] {
  const resting = DataRecord.read(stepOf(state, project, "-record"))?.resting ?? [];
  return resting.map(({ name, mounts, isRemoved }) => ({
    ids: [idOfComposeService(project, name)],
    component: nameIn(project),
    title: `the service ${name}`,
    names: [name],
    mounts,
    isRemoved,
  }));
}

function clusterAt(urn: string, state: State): RecordedService[] {
  const name = nameIn(urn);
  const [roster] = EtcdRosterRecord.readAll(scriptsOf(state, urn, `${name}-roster`));
  const hasHadQuorum = EtcdQuorumRecord.readAll(scriptsOf(state, urn, `${name}-quorum`)).length > 0;
  if (!hasHadQuorum && !roster?.text.startsWith("exists yes")) return [];

  const members = state.flatMap((step) => {
    const member = EtcdMemberRecord.read(step);
    const isOwn = member && scriptsOf([step], urn, `${name}-${member.memberName}`).length > 0;
    if (!member || !isOwn) return [];
    const dialled = recordedMachinesIn(state).find(({ resource }) => resource === step);
    const { machine = WORKSTATION, port } = dialled ?? {};
    const disk = member.vmSerial && machine !== PRACTICE_MACHINE ? member.disk : undefined;
    const { token, memberName: path } = member;
    const store = { kind: "etcd", name: token, path, host: path, port } as const;
    return {
      step: step.urn,
      mount: { ...store, machine: disk || machine },
      hasDisk: Boolean(disk),
    };
  });
  // The step of a member with a disk is replaced along with its VM, and keeps the data.
  const steps = members.filter(({ hasDisk }) => !hasDisk);
  const memberSteps = Object.fromEntries(steps.map(({ step, mount }) => [step, mount.path]));
  const service = { ids: [urn], component: name, title: `the etcd cluster ${name}`, names: [] };
  return [{ ...service, mounts: members.map(({ mount }) => mount), memberSteps }];
}
