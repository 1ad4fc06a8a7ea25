import { type Identity, ownerOf } from "../../../components/internal/index.ts";
import { PROJECT_NAME } from "../../../toolchain/environment.ts";

/**
 * Returns an environment's owner mark, `project/stack`. Host scripts put the mark on the objects
 * that they create.
 */
export const environmentOwnerMark = (environment: string): string =>
  ownerOf(identityOf(environment));

/**
 * Identifies an object's owner. A Docker object has `labels`; any other object has an owner `mark`.
 */
export interface OwnerMarks {
  readonly labels?: Readonly<Record<string, string>>;
  readonly mark?: string;
}

/** Matches the stack names that Pulumi accepts. */
const STACK = /^[\w.-]{1,100}$/;

/**
 * Returns the name of the environment that an object's labels or owner mark identify. Returns
 * undefined unless the object clearly belongs to this Pulumi project.
 */
export function environmentOf({ labels, mark }: OwnerMarks): string | undefined {
  const [project, stack = "", ...more] = labels
    ? [labels["dockernet.project"], labels["dockernet.stack"]]
    : (mark?.split("/") ?? []);
  return project === PROJECT_NAME && more.length === 0 && STACK.test(stack) ? stack : undefined;
}

export const identityOf = (environment: string): Identity => ({
  project: PROJECT_NAME,
  stack: environment,
});
