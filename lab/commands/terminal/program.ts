import { Command } from "commander";
import { type ExplainError, runMain } from "../../../components/internal/index.ts";

/**
 * The exit code of a command that could not run. Exit code 1 means that a command found a fault.
 */
const COULD_NOT_RUN = 2;

/**
 * Maps each subcommand's name to a function that imports the subcommand. Subcommands load on
 * demand, because importing all of them makes startup several times slower.
 */
export type Commands = Readonly<Record<string, () => Promise<() => Command>>>;

/**
 * Parses the command line and runs the chosen subcommand. `beforeVerb` is called first, with the
 * subcommand's arguments.
 */
export const runProgram = (
  name: string,
  description: string,
  commands: Commands,
  beforeVerb: (args: readonly string[]) => Promise<void> = async () => {},
  explain?: ExplainError,
): Promise<void> =>
  runMain(
    async () => {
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
    },
    COULD_NOT_RUN,
    explain,
  );
