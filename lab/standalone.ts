import { standaloneBackup } from "./commands/backup/standalone.ts";
import { standaloneCapture } from "./commands/capture/standalone.ts";
import { standaloneExplain } from "./commands/explain/standalone.ts";
import { standaloneRecover } from "./commands/recover/standalone.ts";
import { standaloneRestore } from "./commands/restore/standalone.ts";
import { runProgram } from "./commands/terminal/program.ts";

// Entry point of the standalone `dockernet` command, whose subcommands need no lab. The npm package
// ships this entry point as one bundled file, so every module that it imports must run on
// Node.js 20.
void runProgram(
  "dockernet",
  "Find out why a Docker container cannot connect, recover a stack, or look after its etcd.",
  {
    explain: async () => standaloneExplain,
    capture: async () => standaloneCapture,
    recover: async () => standaloneRecover,
    backup: async () => standaloneBackup,
    restore: async () => standaloneRestore,
  },
);
