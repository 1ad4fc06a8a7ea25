import { Command } from "commander";
import {
  type ClusterOptions,
  findCluster,
  withClusterOptions,
} from "../terminal/clusterOptions.ts";
import { outliveReader } from "../terminal/pipe.ts";
import { asBackupCommand, type BackupOptions, backUp } from "./run.ts";

export function standaloneBackup(): Command {
  const command = new Command("backup").summary("copy a stack's etcd cluster into a file");
  const folder = "~/.local/state/dockernet/backups/ORGANIZATION-ID/PROJECT/STACK/CLUSTER";
  return withClusterOptions(asBackupCommand(command, folder)).action(backup);
}

async function backup(
  file: string | undefined,
  options: BackupOptions & ClusterOptions,
): Promise<void> {
  outliveReader();
  const { cluster } = await findCluster(options);
  await backUp(cluster, file, options);
}
