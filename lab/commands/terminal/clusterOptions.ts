import type { Command } from "commander";
import { inPlain, type StoredResource } from "../../../components/internal/index.ts";
import { projectFolder } from "../../recovery/project.ts";
import {
  chosenCluster,
  type RecordedCluster,
  recordedClusters,
  type StackAddress,
} from "../../recovery/recordedEtcd.ts";
import { backendInUse, exportState, fullNameOf } from "../../recovery/stack.ts";

export interface ClusterOptions {
  readonly stack?: string;
  readonly cluster?: string;
}

export const withClusterOptions = (command: Command): Command =>
  command
    .option("-s, --stack <name>", "stack of the cluster; by default the selected stack")
    .option("--cluster <name>", "name of the EtcdCluster, if the stack has several");

export interface FoundCluster extends StackAddress {
  /** The stack's resources, in plain text. */
  readonly state: readonly StoredResource[];
  readonly cluster: RecordedCluster;
}

/** Finds the etcd cluster that the options name, in the Pulumi project of the current folder. */
export async function findCluster(options: ClusterOptions): Promise<FoundCluster> {
  const folder = projectFolder();
  const [stack, backend] = await Promise.all([fullNameOf(options.stack), backendInUse()]);
  const address = { stack, backend, folder };
  const exported = await exportState(stack);
  const state = (exported.deployment?.resources ?? []).map(inPlain);
  const cluster = chosenCluster(stack, recordedClusters(address, state), options.cluster);
  return { ...address, state, cluster };
}
