import { readdirSync } from "node:fs";
import type { Command } from "commander";

const FOLDER = new URL("../lab/commands/", import.meta.url);
const COMMANDS: readonly Command[] = await Promise.all(
  readdirSync(FOLDER).map(async (verb) => (await import(`${FOLDER}${verb}/command.ts`))[`${verb}Command`]()),
);

/** What to run, with the verbs and options of `lab` as in their `--help`. */
export const commandsPage = (): string => `# Commands

An environment is a Pulumi stack with [settings](../settings.md). \`npx pulumi\` and a Pulumi CLI of your own do the same.

| command | what it does |
|---|---|
| \`npm start -- ENV\` | set up this machine, create or update the environment (by default \`practice\`), and run every check |
| \`npx pulumi preview -s ENV\` | show what \`up\` would change |
| \`npx pulumi up -s ENV --refresh\` | create or update it; repairs containers and networks that were changed by hand |
| \`npx pulumi destroy -s ENV\` | remove everything, data too; images stay as a cache |

## npx lab

Every verb has \`--help\`, and \`--json\` for programs. Exit codes: 0 all is well, 1 something is wrong, 2 it could not be checked.

| verb, options | what it does |
|---|---|
${COMMANDS.flatMap(rows).join("\n")}
`;

function rows(command: Command): string[] {
  const help = command.createHelp();
  const options = help.visibleOptions(command).filter(({ long }) => long !== "--help" && long !== "--json");
  return [
    `| **${command.name()}** \`${command.usage().replace("[options] ", "")}\` | **${command.summary()}** |`,
    ...options.map((option) => `| \`${option.flags}\` | ${help.optionDescription(option)} |`),
  ];
}
