import type { HostName } from "../topology/parts.ts";
import type { Source, Target } from "./fields.ts";
import type { LabCheck } from "./schema.ts";

/**
 * Moves the check of a single-host lab to that lab's host. Labs write their checks as if they ran
 * locally; what already names a host keeps it.
 */
export function checkOn(on: HostName, check: LabCheck): LabCheck {
  if (on === undefined) return check;
  const moved = {
    ...("container" in check && { on }),
    ...check,
    ...("to" in check && { from: endOn(on, check.from ?? "host"), to: endOn(on, check.to) }),
    ...("at" in check && { at: endOn(on, check.at) }),
    ...(check.kind === "dns" && {
      from: endOn(on, check.from),
      expect: check.expect === "unknown" ? check.expect : endOn(on, check.expect),
    }),
  };
  return moved as LabCheck;
}

function endOn(on: string, end: Source | Target): Source | Target {
  if (end === "host") return { host: on };
  const isObject = "address" in end ? end.of !== undefined : !("host" in end);
  return isObject ? { on, ...end } : end;
}
