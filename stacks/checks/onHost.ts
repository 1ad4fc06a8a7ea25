import type { HostName } from "../topology/parts.ts";
import type { Source, Target } from "./fields.ts";
import type { LabCheck } from "./schema.ts";

/**
 * Returns a copy of a check whose endpoints are on the host `on`. A single-host lab declares its
 * checks as if the lab ran on the workstation, so the real host is filled in afterwards. An
 * endpoint that already names a host is left unchanged.
 */
export function placeCheckOnHost(on: HostName, check: LabCheck): LabCheck {
  if (on === undefined) return check;
  const moved = {
    ...("container" in check && { on }),
    ...check,
    ...("to" in check && {
      from: endpointOn(on, check.from ?? "host"),
      to: endpointOn(on, check.to),
    }),
    ...("at" in check && { at: endpointOn(on, check.at) }),
    ...(check.kind === "dns" && {
      from: endpointOn(on, check.from),
      expect: check.expect === "unknown" ? check.expect : endpointOn(on, check.expect),
    }),
  };
  return moved as LabCheck;
}

function endpointOn(on: string, endpoint: Source | Target): Source | Target {
  if (endpoint === "host") return { host: on };
  const namesObjectOnHost =
    "address" in endpoint ? endpoint.of !== undefined : !("host" in endpoint);
  return namesObjectOnHost ? { on, ...endpoint } : endpoint;
}
