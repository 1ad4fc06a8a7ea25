import { packagesProblem } from "../toolchain/packages.js";
import { type Commands, runProgram } from "./commands/terminal/program.ts";

const COMMANDS: Commands = {
  doctor: async () => (await import("./commands/doctor/command.ts")).doctorCommand,
  verify: async () => (await import("./commands/verify/command.ts")).verifyCommand,
  inspect: async () => (await import("./commands/inspect/command.ts")).inspectCommand,
  explain: async () => (await import("./commands/explain/command.ts")).explainCommand,
  graph: async () => (await import("./commands/graph/command.ts")).graphCommand,
  capture: async () => (await import("./commands/capture/command.ts")).captureCommand,
  drill: async () => (await import("./commands/drill/command.ts")).drillCommand,
  sweep: async () => (await import("./commands/sweep/command.ts")).sweepCommand,
  recover: async () => (await import("./commands/recover/command.ts")).recoverCommand,
  backup: async () => (await import("./commands/backup/command.ts")).backupCommand,
  restore: async () => (await import("./commands/restore/command.ts")).restoreCommand,
};

/**
 * Selects the Pulumi backend of the environment that the command line names. Every `lab` subcommand
 * takes the environment as its first argument.
 */
async function chooseBackend([environment]: readonly string[]): Promise<void> {
  if (environment === undefined) return;
  const { useBackendOf } = await import("./operate/state/chooseBackend.ts");
  await useBackendOf(environment);
}

const DESCRIPTION = "Verify, inspect and repair an environment, which is a stack of this project.";

await runProgram("lab", DESCRIPTION, COMMANDS, chooseBackend, packagesProblem);
