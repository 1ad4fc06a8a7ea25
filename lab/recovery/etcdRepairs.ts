import type { Finding, StoredResource } from "../../components/internal/index.ts";
import { agreementSteps, quotaSteps, readVerdict } from "../etcd/repairs.ts";
import { type EtcdStorage, isRestoring, needsChoice } from "../hosts/etcd/room.ts";
import { type RecordedCluster, recordedClusters, type StackAddress } from "./recordedEtcd.ts";

export interface EtcdRepairs {
  readonly steps: readonly Finding[];
  readonly advice: readonly string[];
  readonly needsPerson: boolean;
}

/** Plans the repairs of all etcd clusters in a state in plain text, without changing anything. */
export async function planEtcdRepairs(
  address: StackAddress,
  state: readonly StoredResource[],
): Promise<EtcdRepairs> {
  const plans = await Promise.all(
    recordedClusters(address, state).map(async (cluster) =>
      repairsOf(cluster, await readVerdict(cluster).catch((error: Error) => error)),
    ),
  );
  return {
    steps: plans.flatMap(({ steps }) => steps),
    advice: plans.flatMap(({ advice }) => advice),
    needsPerson: plans.some(({ needsPerson }) => needsPerson),
  };
}

export function repairsOf(cluster: RecordedCluster, found: EtcdStorage | Error): EtcdRepairs {
  const subject = `EtcdCluster "${cluster.name}"`;
  const { diagnose } = cluster.commands;
  if (found instanceof Error) {
    const advice = [`${subject} could not be inspected: ${found.message}`];
    return { steps: [], advice, needsPerson: true };
  }
  const restoring = found.verdict.find(isRestoring);
  if (restoring) return { steps: [], advice: [`${subject}: ${restoring.what}`], needsPerson: true };
  const agreement = agreementSteps(cluster, found);
  const doubts = found.unknown.length === 0 ? [] : [found.unknown.join(", and ")];
  const advice = doubts.map((doubt) => `${subject}: ${doubt}. ${diagnose} mends that, or says why`);
  if (!agreement) {
    const fault = found.verdict.find(needsChoice)?.what;
    const choice = `${subject}: ${fault}. Only you can tell which data is right; ${diagnose} lists the choices`;
    return { steps: [], advice: [choice, ...advice], needsPerson: true };
  }
  const steps = [...agreement, ...quotaSteps(cluster, found)];
  return {
    steps: steps.map((step) => ({ ...step, what: `${subject}: ${step.what}` })),
    advice,
    needsPerson: false,
  };
}
