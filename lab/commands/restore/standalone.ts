import { Command } from "commander";
import { StoreEngineRecord } from "../../../components/internal/index.ts";
import { networkSourceOf } from "../../etcd/networks.ts";
import { readVerdict } from "../../etcd/repairs.ts";
import { planRestore, type RestorePlan, restoreSteps } from "../../etcd/restorePlan.ts";
import { LabError } from "../../hosts/errors.ts";
import { describeLock, type PassedGate, passLockGate } from "../../recovery/lockGate.ts";
import type { RecordedCluster } from "../../recovery/recordedEtcd.ts";
import { locksOf } from "../../recovery/stack.ts";
import {
  type ClusterOptions,
  type FoundCluster,
  findCluster,
  withClusterOptions,
} from "../terminal/clusterOptions.ts";
import { outliveReader } from "../terminal/pipe.ts";
import { withProgress } from "../terminal/statusLine.ts";
import {
  asRestoreCommand,
  carryOutRestore,
  isConfirmed,
  type RestoreOptions,
  report,
} from "./run.ts";

type Options = RestoreOptions & ClusterOptions;

export function standaloneRestore(): Command {
  const command = new Command("restore")
    .summary("bring a stack's etcd cluster back from a backup")
    .description(
      "Shows what is left of the etcd cluster and a restore plan, and carries out the plan once " +
        "confirmed. All members start again from the backup, as a new cluster; their old data is " +
        "set aside. Exit codes: 0 restored, 1 nothing was restored yet or the restored cluster " +
        "has a fault, 2 the backup cannot be restored.",
    );
  return withClusterOptions(asRestoreCommand(command)).action(
    async (file: string | undefined, options: Options) => {
      outliveReader();
      process.exitCode = await run(file, options);
    },
  );
}

async function run(file: string | undefined, options: Options): Promise<number> {
  const found = await findCluster(options);
  const { stack, state, cluster } = found;
  const gate = await refuseRunningUpdate(found);
  const planned = await withProgress(report, (progress) => planRestore(cluster, file, progress));
  const plan = { ...planned, risks: [...originRisks(planned), ...planned.risks] };
  const heading = `Stack ${stack}, restore of EtcdCluster "${cluster.name}":`;
  const steps = [...restoreSteps(plan.members), "compare the members' data"];
  if (!(await isConfirmed(heading, plan, steps, options))) return 1;

  await gate.refuseNewRun();
  const hasEngines = StoreEngineRecord.readAll(state).some(({ token }) => token === cluster.token);
  const networks = hasEngines ? await networkSourceOf(plan, state) : "backup";
  await carryOutRestore(plan, state, networks, options);
  const { verdict, unknown } = await readVerdict(cluster);
  const faults = [...verdict.map(({ what }) => what), ...unknown];
  console.log(`\nEtcdCluster "${cluster.name}" is restored.`);
  if (networks === "none") console.log(lostNetworksAdvice(cluster));
  if (faults.length === 0) return 0;
  console.log(`But ${faults.join(", and ")}. Run: ${cluster.commands.recover}`);
  return 1;
}

/** An update would start the members that the restore has stopped. */
async function refuseRunningUpdate({ stack, backend, cluster }: FoundCluster): Promise<PassedGate> {
  const readLocks = () => locksOf(stack, backend);
  const gate = await passLockGate({ name: stack, backend, readLocks });
  const [lock] = gate.unproven;
  if (!lock) return gate;
  throw new LabError(
    `${describeLock(lock)}; wait for that update. If it has ended: ${cluster.commands.recover}`,
  );
}

/** A drill restores the backup of another stack, so such a backup is not refused. */
function originRisks({ backup, cluster }: RestorePlan): string[] {
  const { environment } = backup.manifest;
  return environment === cluster.origin
    ? []
    : [`the backup is of ${environment}, and this cluster is ${cluster.origin}`];
}

/** An engine remembers the subnet of a lost network, and would refuse to create the network anew. */
const lostNetworksAdvice = ({ commands }: RecordedCluster): string =>
  "The backup lacks the engines' networks. On the host of each engine that uses the cluster, run " +
  `systemctl restart docker, which stops its containers. Then run: ${commands.diagnose}`;
