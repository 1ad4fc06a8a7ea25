/** An error for the user: its message is printed without a stack trace. */
export class UserError extends Error {}

export const isProgrammingError = (error: unknown): boolean =>
  [TypeError, ReferenceError, RangeError].some((kind) => error instanceof kind);

/**
 * Returns the message of a caught error. Throws a programming error again, which must not pass for
 * a host that does not answer.
 */
export function causeOf(error: unknown): string {
  if (isProgrammingError(error) || !(error instanceof Error)) throw error;
  return error.message;
}
