import { Command } from "commander";
import { main } from "../toolchain/main.ts";

/** Exit code of a command that could not run; 1 means that it ran and found a fault. */
const COULD_NOT_RUN = 2;

/** Commands load on demand: loading all of them takes several times as long. */
const COMMANDS: Readonly<Record<string, () => Promise<() => Command>>> = {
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

await main(async () => {
  const lab = new Command("lab")
    .description("Verify, inspect and repair an environment, which is a stack of this project.")
    .showHelpAfterError("(lab --help lists the commands, lab COMMAND --help lists a command's options)")
    .helpCommand(false)
    .configureOutput({ writeErr: (text) => console.error(text.trimEnd()) })
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : COULD_NOT_RUN));
  const named = Object.entries(COMMANDS).filter(([name]) => name === process.argv[2]);
  for (const [, load] of named.length > 0 ? named : Object.entries(COMMANDS)) {
    lab.addCommand((await load())().copyInheritedSettings(lab));
  }
  await lab.parseAsync();
  return Number(process.exitCode ?? 0);
}, COULD_NOT_RUN);
