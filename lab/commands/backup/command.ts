import { Command } from "commander";
import { clusterOfLab } from "../../operate/repair/members.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { asBackupCommand, type BackupOptions, backUp } from "./run.ts";

export function backupCommand(): Command {
  const command = new Command("backup")
    .summary("copy the etcd cluster of an environment into a file")
    .argument("<environment>", "stack of this project");
  return asBackupCommand(command, ".dockernet/backups/ENVIRONMENT")
    .option("--json", "print the result as JSON")
    .action(backup);
}

async function backup(
  environment: string,
  file: string | undefined,
  options: BackupOptions,
): Promise<void> {
  await requireEngine(environment);
  const cluster = clusterOfLab(environment, await readOutputs(environment));
  const { manifest, hadQuorum } = await backUp(cluster, file, options);
  if (hadQuorum || options.json) return;
  const recover = `${cluster.commands.recover} --from ${manifest.source}`;
  console.log(`backup: to continue from that member: ${recover}`);
}
