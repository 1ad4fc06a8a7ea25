import { mayHoldData } from "../../components/compose/plan/stores.ts";
import type { Mounts } from "../../components/container/mounts.ts";
import type { Finding } from "../../components/lib/util/finding.ts";
import { counted } from "../../components/lib/util/lists.ts";
import { nameIn } from "../../components/lib/util/urn.ts";
import {
  etcdMemberOf,
  membersListedBy,
  nodesListedBy,
  swarmNodeIdOf,
} from "../../components/machines/clusters.ts";
import { endpointOf, type Machine, variablesOf } from "../../components/machines/recorded.ts";
import { CONTAINER, type StateResource } from "./state.ts";
import { stepFor } from "./step.ts";

// Says what the loss of a machine means. All resources here are in plain text.

/** Names the volumes and the writable folders of forgotten resources. */
export function lostData(forgotten: readonly StateResource[]): string[] {
  return [...new Set(forgotten.flatMap(dataOf))];
}

function dataOf({ type, inputs, outputs }: StateResource): string[] {
  if (type === "docker:index/volume:Volume") return [`the volume ${outputs?.name}`];
  if (type !== CONTAINER) return [];
  const { volumes, mounts } = inputs as Mounts;
  const ofVolumes = (volumes ?? []).map(({ volumeName, hostPath, readOnly }) =>
    volumeName
      ? { type: "volume", source: volumeName, readOnly }
      : { type: "bind", source: hostPath, readOnly },
  );
  return [...ofVolumes, ...(mounts ?? [])].flatMap(({ type: kind, source, readOnly }) => {
    if (source && kind === "volume") return `the volume ${source}`;
    return source && kind === "bind" && !readOnly && mayHoldData(source)
      ? `the folder ${source}`
      : [];
  });
}

/** Returns what the user must do before `up`, for each etcd cluster that has lost its quorum. */
export function etcdAdvice(kept: readonly StateResource[]): string[] {
  const members = kept.flatMap((each) => etcdMemberOf(each) ?? []);
  return kept.flatMap((quorum) => {
    const listed = membersListedBy(quorum);
    const { TOKEN } = variablesOf(quorum);
    const survivors = listed.filter((name) =>
      members.some((each) => each.name === name && each.token === TOKEN),
    );
    if (listed.length === 0 || 2 * survivors.length > listed.length) return [];
    const cluster = `EtcdCluster "${nameIn(quorum.parent ?? "")}"`;
    const [survivor] = survivors;
    if (survivor === undefined)
      return `${cluster} has lost all members, and with them its keys. pulumi up will fail, and say how to start anew`;
    const advice = `${cluster} has lost its quorum. To keep its keys, give it continueFrom: "${survivor}" for one pulumi up`;
    const wasAsked = kept.some(
      ({ parent, outputs }) =>
        parent === quorum.parent && String(outputs?.stdout).includes(`\nasked ${survivor}\n`),
    );
    return wasAsked
      ? `${advice}. That argument is left from an earlier loss, so first run an up without it, which will fail`
      : advice;
  });
}

/** Returns what becomes of each swarm that has lost a manager. */
export function swarmAdvice(
  state: readonly StateResource[],
  forgotten: readonly StateResource[],
): string[] {
  const lostIds = forgotten.map(swarmNodeIdOf);
  return state.flatMap((roles) => {
    const managers = nodesListedBy(roles).filter(({ role }) => role === "manager");
    const survivors = managers.filter(({ id }) => !lostIds.includes(id));
    if (survivors.length === managers.length) return [];
    const swarm = `SwarmCluster "${nameIn(roles.parent ?? "")}"`;
    const [survivor] = survivors;
    if (!survivor)
      return `${swarm} has no manager left. pulumi up makes a new swarm and reconnects the containers. Services and secrets that no stack declares are lost`;
    const advice: string[] = [];
    if (2 * survivors.length <= managers.length)
      advice.push(
        `${swarm} has lost its quorum. On ${survivor.nodeName}, run: docker swarm init --force-new-cluster`,
      );
    if (survivor !== managers[0])
      advice.push(`${swarm} has lost its first manager. List ${survivor.nodeName} first in nodes`);
    return advice;
  });
}

export function dataAdvice(forgotten: readonly StateResource[]): string[] {
  if (lostData(forgotten).length === 0) return [];
  return [
    "pulumi up starts the lost volumes and folders empty. Keep visitors out until you have restored a backup",
  ];
}

export function lossSteps(
  lost: readonly Machine[],
  forgotten: readonly StateResource[],
  repair: Finding["repair"],
): Finding[] {
  const data = lostData(forgotten);
  return stepFor(forgotten, {
    id: "host-lost",
    what: `the recorded machine no longer answers at ${[...new Set(lost.map(endpointOf))].join(", ")}`,
    caution: data.length > 0 ? `lost with the machine: ${data.join(", ")}` : undefined,
    fix: `forgets its ${counted(forgotten.length, "resource")}, and keeps those of the other hosts`,
    repair,
  });
}
