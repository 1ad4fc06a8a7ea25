import { existsSync, readdirSync } from "node:fs";
import type { Command } from "commander";

const FOLDER = new URL("../lab/commands/", import.meta.url);
const VERBS = readdirSync(FOLDER).filter((folder) => folder !== "terminal");
export const COMMANDS: readonly Command[] = await Promise.all(
  VERBS.map(async (verb) => (await import(`${FOLDER}${verb}/command.ts`))[`${verb}Command`]()),
);
/** The subcommands of the package's `dockernet` command. */
export const PACKAGE_COMMANDS: readonly Command[] = await Promise.all(
  VERBS.filter((verb) => existsSync(new URL(`${verb}/standalone.ts`, FOLDER))).map(async (verb) => {
    const name = `standalone${verb.charAt(0).toUpperCase()}${verb.slice(1)}`;
    return (await import(`${FOLDER}${verb}/standalone.ts`))[name]();
  }),
);

/**
 * Returns the text of docs/reference/commands.md. The tables of subcommands and options are
 * generated from their `--help` texts.
 */
export const commandsPage = (): string => `# Commands

An environment is a Pulumi stack with [settings](../guides/environments.md).

| command | what it does |
|---|---|
| \`npm start -- ENV\` | set-up, doctor, \`pulumi up --refresh\` and all checks; the default is \`practice\`. \`--verbose\` lists every check; \`--yes\` [deletes data without asking](../guides/environments.md#protection-against-data-loss) |
| \`npx pulumi preview -s ENV\` | show what \`up\` would change, and what has [drifted](../guides/environments.md#drift) |
| \`npx pulumi up -s ENV\` | create, update or repair it; with \`--refresh\` also stopped or removed containers and networks |
| \`npx pulumi destroy -s ENV\` | remove the labs and practice nodes with their data. Elsewhere the volumes and folders of \`app\` stay, and are named. Local images stay as a cache |

## Your own Pulumi CLI

It creates, repairs and destroys the same things. When the labs' topology changes, a preview ends with each host's networks, containers and ports.

\`npx pulumi\` selects the [set-up](../guides/setup.md)'s CLI, and the environment's [backend and passphrase](../guides/environments.md#where-the-state-is).
It also adds these checks, which must run before Pulumi starts the program, or in commands that start no program:

| before | \`npx pulumi\` | your own CLI |
|---|---|---|
| a refresh or destroy | refuses an engine that differs from the one in the state, or that fails requests | forgets what it does not find there |
| a refresh or destroy | refuses a host whose address has changed since the last \`up\` | waits for the old address |
| a refresh or destroy | **edits the state**: writes a host's new SSH port, key or host key into it | logs in as the last \`up\` did |
| an \`up\`, refresh or destroy | **edits the state**, once confirmed: drops the Docker objects of hosts with \`gone: true\` | fails to reach their engines |
| an \`up\`, refresh or destroy | warns of a firewall's limit on SSH logins | runs into it |
| the first \`up\` | refuses if another state has objects of this environment | fails at the first name that is taken, or shares them |
| a preview, refresh or destroy of a missing stack | says where the environment's state is | prints \`no stack named\` |
| an \`up\` or destroy | undoes a running drill | leaves it |
| a change of the state | keeps a [copy](../guides/when-something-is-lost.md#the-state) | keeps none |
| reading a damaged state or settings file | names the file and the fix | prints its parser's error |
| \`config set\` | creates the stack | asks for one |

## npx lab

\`npx lab VERB --help\` explains each option. Exit codes: 0 all is well, 1 something is wrong, 2 it could not be checked.

| verb | what it does | options |
|---|---|---|
${COMMANDS.map(rowOf).join("\n")}

## The package's npx dockernet

In a project that has installed the package, \`explain\` and \`capture\` work as above, [without an environment](../guides/failing-connections.md).
The package's [\`recover\`](../guides/when-something-is-lost.md), [\`backup\` and \`restore\`](../guides/operating-etcd.md) work on a stack of that project:

| verb | what it does | options |
|---|---|---|
${PACKAGE_COMMANDS.filter((command) => !["explain", "capture"].includes(command.name()))
  .map(rowOf)
  .join("\n")}
`;

function rowOf(command: Command): string {
  const help = command.createHelp();
  const options = help.visibleOptions(command).filter(({ long }) => long !== "--help");
  const parameters = command.usage().replace(/\[options\] ?/, "");
  const name = `**${command.name()}**`;
  const heading = parameters === "" ? name : `${name} \`${parameters}\``;
  const flags = options.map(({ flags }) => `\`${flags}\``).join(", ");
  return `| ${heading} | ${command.summary()} | ${flags} |`;
}
