import type * as docker from "@pulumi/docker";
import { nonEmptyOrUndefined } from "../../internal/util/lists.ts";
import type { Device } from "./parts.ts";

/** True for a name of the Container Device Interface (CDI), such as `nvidia.com/gpu=all`. */
export const isCdiName = (source: string): boolean =>
  /^[a-z][\w.-]*\/[\w.-]+=[\w.:-]+$/i.test(source);

export const deviceProblem = (source: string): string | undefined =>
  /^\/\P{Cc}*$/u.test(source) || isCdiName(source)
    ? undefined
    : "devices: expected an absolute path, or a CDI name such as nvidia.com/gpu=all, " +
      `got ${JSON.stringify(source)}`;

/** Returns the provider's inputs for devices. The engine takes a CDI name as a device request. */
export function deviceInputs(devices: readonly Device[] = []): Pick<
  docker.ContainerArgs,
  "devices"
> & {
  deviceRequests?: docker.types.input.ContainerDeviceRequest[];
} {
  const isRequest = ({ source }: Device) => typeof source === "string" && isCdiName(source);
  const deviceIds = devices.filter(isRequest).map(({ source }) => source);
  // Set every field, because the provider would report the engine's defaults as changes.
  const files = devices
    .filter((device) => !isRequest(device))
    .map(({ source, target = source, permissions = "rwm" }) => ({
      hostPath: source,
      containerPath: target,
      permissions,
    }));
  return {
    devices: nonEmptyOrUndefined(files),
    ...(deviceIds.length > 0 && { deviceRequests: [{ driver: "cdi", deviceIds }] }),
  };
}
