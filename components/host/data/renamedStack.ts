import { configSetCommand, stackRenameCommand } from "../../internal/pulumi/commandLines.ts";
import type { Storage } from "../../internal/state/records/container.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { abridged } from "../../internal/util/lists.ts";

// Programs often compute the names of volumes and folders from the project and the stack. After
// `pulumi stack rename` such a name changes although nobody has asked for new, empty storage.

export interface StorageChange {
  /** The `PROJECT/STACK` of the last update. Undefined if the state lacks that owner. */
  readonly formerOwner: string | undefined;
  readonly owner: string;
  readonly former: readonly Storage[];
  readonly planned: readonly Storage[];
}

/** The argument of a component that must get its former value back. */
export interface NameArgument {
  readonly resource: string;
  readonly argument: string;
  readonly formerValue: string;
  /** True if the program does not pass the argument. */
  readonly isOmitted?: boolean;
}

/** Returns an error message if new storage takes the place of former storage in a renamed stack. */
export function renamedStackProblem(
  change: StorageChange,
  cause?: NameArgument,
): string | undefined {
  const { formerOwner, owner } = change;
  const left = without(change.former, change.planned);
  const added = without(change.planned, change.former);
  if (left.length === 0 || added.length === 0 || formerOwner === owner) return undefined;
  if (formerOwner === undefined && !added.some((each) => isNamedAfter(owner, each)))
    return undefined;

  const rename =
    formerOwner === undefined
      ? `the stack ${owner} may have been renamed`
      : `the stack ${formerOwner} was renamed to ${owner}`;
  const lines = [
    `${rename}, and would use ${listOf(added)} in place of ${listOf(left)}.`,
    ...keepingAdvice(cause),
    ...undoingAdvice(change),
    "To give the data up instead, run one up with the former names, and change the names afterwards.",
  ];
  return forTerminal(lines.join("\n"));
}

const without = (all: readonly Storage[], others: readonly Storage[]): Storage[] =>
  all.filter((one) => !others.some(({ kind, value }) => kind === one.kind && value === one.value));

const listOf = (storage: readonly Storage[]): string =>
  abridged(storage.map(({ kind, value }) => `the ${kind} ${value}`));

/** Ignores case and punctuation, which a program may change to get a valid name. */
function isNamedAfter(owner: string, { value }: Storage): boolean {
  const simplified = (text: string) => text.toLowerCase().replaceAll(/[^a-z0-9]/g, "");
  return owner.split("/").some((part) => simplified(value).includes(simplified(part)));
}

/** Advises a setting, because a fixed name in the program would apply to all of its stacks. */
function keepingAdvice(cause: NameArgument | undefined): string[] {
  if (!cause) {
    return [
      "To keep the data, let the program use the former names in this stack only, for example from a setting.",
    ];
  }
  const setting = settingFor(cause);
  const reading = `new pulumi.Config().get("${setting}")`;
  const edit = cause.isOmitted
    ? `add this argument:\n  ${cause.argument}: ${reading},`
    : `put this before the value of ${cause.argument}:\n  ${reading} ??`;
  return [
    "To keep the data, give this stack the former name:",
    `  ${configSetCommand(setting, cause.formerValue)}`,
    `Unless the program reads that setting already, ${edit}`,
  ];
}

/** Returns a key such as `appProjectName`. The templates read the keys of their own components. */
function settingFor({ resource, argument }: NameArgument): string {
  const words = `${resource} ${argument}`.match(/[A-Za-z0-9]+/g) ?? [];
  const capitalized = (word: string) => word.charAt(0).toUpperCase() + word.slice(1);
  return words.map((word, index) => (index === 0 ? word : capitalized(word))).join("");
}

/** Undoing the rename of a project takes more than one command. */
function undoingAdvice({ formerOwner, owner }: StorageChange): string[] {
  const [formerProject, formerStack] = formerOwner?.split("/") ?? [];
  if (formerStack === undefined || formerProject !== owner.split("/")[0]) return [];
  return [`Or undo the rename: ${stackRenameCommand(formerStack)}`];
}
