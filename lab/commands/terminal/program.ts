import { Command } from "commander";
import { main } from "../../../toolchain/main.ts";

/** Exit code of a command that could not run; 1 means that it ran and found a fault. */
const COULD_NOT_RUN = 2;

/**
 * Makers of commands, by verb. They load on demand: loading all of them takes several times as
 * long.
 */
export type Commands = Readonly<Record<string, () => Promise<() => Command>>>;

/** `beforeVerb` runs before each verb, with the verb's arguments. */
export const runProgram = (
  name: string,
  description: string,
  commands: Commands,
  beforeVerb: (args: readonly string[]) => Promise<void> = async () => {},
): Promise<void> =>
  main(async () => {
    const program = new Command(name)
      .description(description)
      .showHelpAfterError(
        `(${name} --help lists the commands, ${name} COMMAND --help lists a command's options)`,
      )
      .helpCommand(false)
      .hook("preAction", (_, verb) => beforeVerb(verb.args))
      .configureOutput({ writeErr: (text) => console.error(text.trimEnd()) })
      .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : COULD_NOT_RUN));
    const named = Object.entries(commands).filter(([verb]) => verb === process.argv[2]);
    for (const [, load] of named.length > 0 ? named : Object.entries(commands)) {
      program.addCommand((await load())().copyInheritedSettings(program));
    }
    await program.parseAsync();
    return Number(process.exitCode ?? 0);
  }, COULD_NOT_RUN);
