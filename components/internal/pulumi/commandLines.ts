import * as pulumi from "@pulumi/pulumi";
import { quoteIfNeeded } from "../util/quote.ts";
import { connection, perRun } from "./sdk.ts";

// The commands that messages suggest. Only the labs' checkout has `npx lab` and `npx pulumi`:
// anywhere else, npx would download and run a stranger's package of that name.

const program = perRun(() => ({ isLab: false }));

export function markProgramAsLab(): void {
  program().isLab = true;
}

export const isLab = (): boolean => program().isLab;

function stackName(): string {
  // Pulumi's mocks have no organization.
  const organization = connection() ? pulumi.getOrganization() : "organization";
  const stack = pulumi.getStack();
  return organization === "organization" ? stack : `${organization}/${stack}`;
}

const onOwnStack = (command: string, words: readonly string[]): string =>
  [command, ...["--stack", stackName(), ...words].map(quoteIfNeeded)].join(" ");

export const pulumiProgram = (): string => (isLab() ? "npx pulumi" : "pulumi");

export const upCommand = (...words: readonly string[]): string =>
  onOwnStack(`${pulumiProgram()} up`, words);

/** Pulumi would take a long id for a secret, and refuse the value without `--plaintext`. */
export const configSetCommand = (key: string, value: string): string =>
  onOwnStack(`${pulumiProgram()} config set`, ["--plaintext", key, value]);

export const configRemoveCommand = (key: string): string =>
  onOwnStack(`${pulumiProgram()} config rm`, [key]);

export const stackRenameCommand = (newName: string): string =>
  onOwnStack(`${pulumiProgram()} stack rename`, [newName]);

export const recoverCommand = (...words: readonly string[]): string =>
  onOwnStack("npx dockernet recover", words);

export const restoreCommand = (): string =>
  isLab()
    ? `npx lab restore ${quoteIfNeeded(pulumi.getStack())}`
    : onOwnStack("npx dockernet restore", []);

/** Returns an empty string outside of a lab. */
export const labRecoverCommand = (): string =>
  isLab() ? `npx lab recover ${quoteIfNeeded(pulumi.getStack())}` : "";
