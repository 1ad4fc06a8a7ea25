import { standaloneCapture } from "./commands/capture/standalone.ts";
import { standaloneExplain } from "./commands/explain/standalone.ts";
import { runProgram } from "./commands/terminal/program.ts";

// The verbs that need no environment and no Pulumi. The npm package has them as one file, so all
// that this loads must run on Node.js 20.
void runProgram("dockernet", "Find out why a Docker container cannot connect.", {
  explain: async () => standaloneExplain,
  capture: async () => standaloneCapture,
});
