import { errorTail, UserError } from "../../components/internal/index.ts";

export class LabError extends UserError {}

/** Returns a handler that throws a failed command's last lines again, after `prefix`. */
export const failWith =
  (prefix: string, lines = 3) =>
  (error: unknown): never => {
    throw new LabError(`${prefix}${errorTail(error, lines)}`);
  };
