import { type Identity, ownerOf } from "../../../components/lib/util/identity.ts";
import { PROJECT_NAME } from "../../../toolchain/environment.ts";

/** The mark that scripts leave on what they make for an environment, `project/stack`. */
export const markOf = (environment: string): string => ownerOf(identityOf(environment));

/** Identifies an object's owner: the labels of a Docker object, the mark of anything else. */
export interface OwnerMarks {
  readonly labels?: Readonly<Record<string, string>>;
  readonly mark?: string;
}

/** Stack names that Pulumi accepts. */
const STACK = /^[\w.-]{1,100}$/;

/**
 * The environment of this project that an object claims to belong to; undefined for everything that
 * is not certainly ours.
 */
export function environmentOf({ labels, mark }: OwnerMarks): string | undefined {
  const [project, stack = "", ...more] = labels
    ? [labels["dockernet.project"], labels["dockernet.stack"]]
    : (mark?.split("/") ?? []);
  return project === PROJECT_NAME && more.length === 0 && STACK.test(stack) ? stack : undefined;
}

/** Returns the identity of an environment of this project. */
export const identityOf = (environment: string): Identity => ({
  project: PROJECT_NAME,
  stack: environment,
});
