import { standaloneCapture } from "./commands/capture/standalone.ts";
import { standaloneExplain } from "./commands/explain/standalone.ts";
import { standaloneRecover } from "./commands/recover/standalone.ts";
import { runProgram } from "./commands/terminal/program.ts";

// Entry point of the standalone `dockernet` command, whose subcommands need no lab. The npm package
// ships this entry point as one bundled file, so every module that it imports must run on
// Node.js 20.
void runProgram(
  "dockernet",
  "Find out why a Docker container cannot connect, or recover a stack.",
  {
    explain: async () => standaloneExplain,
    capture: async () => standaloneCapture,
    recover: async () => standaloneRecover,
  },
);
