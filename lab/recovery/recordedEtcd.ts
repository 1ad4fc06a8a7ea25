import { join } from "node:path";
import { clientUrl, peerUrl, slownessOf } from "../../components/etcd/index.ts";
import { loginOn, machineOf } from "../../components/host/index.ts";
import {
  digest,
  EtcdMemberRecord,
  LOCAL_SHELL,
  nameIn,
  runScript,
  type ScriptShell,
  Session,
  type StoredResource,
  scriptOf,
  scriptRunOf,
  sh,
  textOf,
  typeIn,
} from "../../components/internal/index.ts";
import type { OperatedCluster } from "../etcd/cluster.ts";
import { LabError } from "../hosts/errors.ts";
import type { EtcdHost } from "../hosts/etcd/script.ts";
import { ownStateFolder } from "./copy.ts";

export interface RecordedCluster extends OperatedCluster {
  /** The name of the `EtcdCluster`. */
  readonly name: string;
  readonly token: string;
}

/** Tells a stack from every other stack. */
export interface StackAddress {
  /** `ORGANIZATION/PROJECT/STACK` */
  readonly stack: string;
  readonly backend: string;
  /** The folder of the Pulumi project. */
  readonly folder: string;
}

/** Reads the etcd clusters of a state in plain text. */
export function recordedClusters(
  address: StackAddress,
  state: readonly StoredResource[],
): RecordedCluster[] {
  const { stack } = address;
  const steps = state.filter((each) => !each.delete && EtcdMemberRecord.read(each));
  const urns = [...new Set(steps.map((step) => clusterUrnOf(step, state)))];
  return urns.map((urn) => {
    const name = nameIn(urn);
    const members = steps.filter((step) => clusterUrnOf(step, state) === urn).map(recordedMember);
    // The order of a state depends on which member has started first.
    members.sort((one, other) => (one.name < other.name ? -1 : 1));
    const [, project = "", shortName = ""] = stack.split("/");
    const options = sh`--stack ${stack}`;
    return {
      name,
      token: members[0]?.token ?? "",
      origin: [project, shortName, name].join("/"),
      members,
      backupsFolder: join(backupsOfStack(address), encodeURIComponent(name)),
      commands: {
        backup: `npx dockernet backup ${options}`,
        recover: `npx dockernet recover ${options}`,
        up: `pulumi up ${options}`,
        diagnose: `pulumi up ${options}`,
      },
    };
  });
}

/** Two backends may have stacks of one name, and `--keep` must not prune the other stack's backups. */
function backupsOfStack({ stack, backend, folder }: StackAddress): string {
  const isRelative = /^file:\/\/(?![/~])/.test(backend);
  const id = digest(isRelative ? `${backend} in ${folder}` : backend);
  const [organization, ...names] = stack.split("/");
  return join(ownStateFolder(), "backups", `${organization}-${id}`, ...names);
}

function clusterUrnOf(resource: StoredResource, state: readonly StoredResource[]): string {
  if (typeIn(resource.urn) === "dockernet:index:EtcdCluster") return resource.urn;
  const parent = state.find(({ urn }) => urn === resource.parent);
  return parent ? clusterUrnOf(parent, state) : resource.urn;
}

function recordedMember(step: StoredResource): EtcdHost & { readonly token: string } {
  const record = EtcdMemberRecord.read(step) as EtcdMemberRecord;
  const identity = { ...record, tls: record.ca !== "" };
  const settings = { sudo: scriptRunOf(step).usesSudo, slowness: slownessOf(record.flags) };
  const machine = machineOf(step);
  const login = machine && loginOn(machine);
  const session = login && new Session(login);
  const shell: ScriptShell = session
    ? { ...session.shell(), ...settings, changesHost: true }
    : { ...LOCAL_SHELL, ...settings };
  return {
    name: record.memberName,
    token: record.token,
    client: clientUrl(identity),
    peer: peerUrl(identity),
    session: {
      run: (command, timeoutMs, input) =>
        runScript(shell, scriptOf(command, input), { timeoutMs }).then(textOf),
    },
    async prepareShell() {
      const prepared = (await login?.prepare()) ?? { shell: LOCAL_SHELL, removeKeys() {} };
      return { ...prepared, shell: { ...prepared.shell, ...settings } };
    },
  };
}

/** Returns the cluster with the name `wanted`, or else the stack's only cluster. */
export function chosenCluster(
  stack: string,
  clusters: readonly RecordedCluster[],
  wanted: string | undefined,
): RecordedCluster {
  if (clusters.length === 0)
    throw new LabError(
      `the stack ${stack} has no etcd member; pulumi up creates the members of an EtcdCluster`,
    );
  const [cluster, second] = clusters.filter(({ name }) => name === (wanted ?? name));
  if (cluster && !second) return cluster;
  const names = clusters.map(({ name }) => name).join(", ");
  const got = wanted === undefined ? "" : `, got ${JSON.stringify(wanted)}`;
  throw new LabError(`expected --cluster with the name of exactly one of ${names}${got}`);
}
