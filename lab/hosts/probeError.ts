import { LabError } from "./errors.ts";

/**
 * Thrown when an object cannot be inspected, because its host does not respond, the user lacks
 * permission, or the object does not exist. The error's message is shown to users.
 */
export class ProbeError extends LabError {}

/**
 * Awaits an optional inspection, such as a detail for a diagram, and returns undefined if the
 * inspection throws a ProbeError. Never treat that undefined as proof that an object is missing.
 */
export const ignoreProbeError = <T>(observation: Promise<T>): Promise<T | undefined> =>
  observation.catch((error) => {
    if (error instanceof ProbeError) return undefined;
    throw error;
  });
