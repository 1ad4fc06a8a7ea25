import { LabError } from "./errors.ts";

/**
 * Something could not be observed: its host does not answer, the user may not see it, or it does
 * not exist. The message is for users.
 */
export class ProbeError extends LabError {}

/**
 * An observation that may be left out, such as a detail of a picture; undefined if it failed. Never
 * use it to find that something is missing.
 */
export const ifSeen = <T>(observation: Promise<T>): Promise<T | undefined> =>
  observation.catch((error) => {
    if (error instanceof ProbeError) return undefined;
    throw error;
  });
