import { mapValues } from "../../internal/util/objects.ts";
import { volumeLendersOf } from "../model/services.ts";
import type { ComposeModel, Service, ServiceMount } from "../model/types.ts";

/**
 * Parses the output of `compose config`. The result has the same form for every version of Compose,
 * and each service lists the mounts that it gets through `volumes_from`.
 */
export function parseModel(json: string): ComposeModel {
  const model: ComposeModel = { services: {}, ...JSON.parse(json) };
  const services = mapValues(model.services, (service, name) => ({
    ...service,
    ...(service.devices && { devices: service.devices.map(expandDevice) }),
    ...(service.volumes_from && { volumes: allMountsOf(model, name) }),
  }));
  return { ...model, services };
}

type Device = NonNullable<Service["devices"]>[number];

/** Compose before 2.29.3 prints a device as `SOURCE:TARGET:PERMISSIONS`. */
function expandDevice(device: Device | string): Device {
  if (typeof device !== "string") return device;
  const [source = "", target = source, permissions = "rwm"] = device.split(":");
  return { source, target, permissions };
}

/** A later mount hides an earlier mount of the same target. Compose refuses cycles. */
function allMountsOf(model: ComposeModel, name: string): ServiceMount[] {
  const service = model.services[name] ?? {};
  const borrowed = volumeLendersOf(service).flatMap(({ lender, readOnly }) =>
    allMountsOf(model, lender).map((mount) => (readOnly ? { ...mount, read_only: true } : mount)),
  );
  const mounts = [...borrowed, ...(service.volumes ?? [])];
  return [...new Map(mounts.map((mount) => [mount.target, mount])).values()];
}
