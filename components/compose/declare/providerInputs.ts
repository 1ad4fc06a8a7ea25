import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { deviceInputs } from "../../container/args/devices.ts";
import { nonEmptyOrUndefined } from "../../internal/util/lists.ts";
import { withoutUndefined } from "../../internal/util/objects.ts";
import { cpuQuotaOf, extraHostsOf, isHealthcheckOff, sizesOf } from "../model/services.ts";
import type { DeviceRequest, Service } from "../model/types.ts";
import type { Fill } from "../read/variables/inputs.ts";

// Converts the keys of a Compose service that no argument of `Container` expresses into inputs of
// the Docker provider. These keys are rare, and so do not justify further arguments.

type Inputs = Partial<docker.ContainerArgs>;

/** Returns the inputs whose change replaces the container by itself. */
export function comparedInputs(service: Service, fill: Fill): Inputs {
  const hosts = extraHostsOf(service).map(([host, ip]) => ({ host: fill(host), ip: fill(ip) }));
  const check = healthcheckOf(service);
  return withoutUndefined({
    cgroupnsMode: service.cgroup,
    cgroupParent: service.cgroup_parent,
    deviceRequests: deviceRequestsOf(service),
    healthcheck: check?.tests ? { ...check, tests: check.tests.map(fill) } : check,
    hosts: nonEmptyOrUndefined(hosts),
    storageOpts: service.storage_opt,
    usernsMode: service.userns_mode,
  });
}

/** Returns the inputs whose change the provider would ignore, or report without applying it. */
export function uncomparedInputs(service: Service): Inputs {
  const throttles = (key: string) =>
    service.blkio_config?.[key]?.map(({ Path, Rate }) => ({ path: Path, rate: Number(Rate) }));
  return withoutUndefined({
    cpuPeriod: service.cpu_period,
    cpuQuota: cpuQuotaOf(service),
    deviceCgroupRules: service.device_cgroup_rules,
    deviceReadBps: throttles("device_read_bps"),
    deviceReadIops: throttles("device_read_iops"),
    deviceWriteBps: throttles("device_write_bps"),
    deviceWriteIops: throttles("device_write_iops"),
    memorySwap: sizesOf(service).memorySwap,
  });
}

/** The engine takes each setting that the result lacks from the image, even the test. */
export function healthcheckOf(service: Service): pulumi.Unwrap<Inputs["healthcheck"]> {
  if (!service.healthcheck || isHealthcheckOff(service)) return undefined;
  const { test, interval, timeout, start_period, start_interval, retries } = service.healthcheck;
  const check = withoutUndefined({
    tests: nonEmptyOrUndefined(test),
    interval,
    timeout,
    startPeriod: start_period,
    startInterval: start_interval,
    retries: retries || undefined,
  });
  return Object.keys(check).length > 0 ? check : undefined;
}

function deviceRequestsOf({ deploy, devices, gpus = [] }: Service): Inputs["deviceRequests"] {
  const ofGpus = gpus.map(
    (request): DeviceRequest => ({
      ...request,
      capabilities: [...new Set([...(request.capabilities ?? []), "gpu"])],
    }),
  );
  const requests = [...(deploy?.resources?.reservations?.devices ?? []), ...ofGpus].map(
    ({ driver, count, device_ids, capabilities, options }) =>
      withoutUndefined({ driver, count, deviceIds: device_ids, capabilities, options }),
  );
  return nonEmptyOrUndefined([...requests, ...(deviceInputs(devices).deviceRequests ?? [])]);
}

/** The engine takes the text of a seccomp profile. Throws if the profile cannot be read. */
export const securityOptionsOf = ({ security_opt = [] }: Service, folder: string): string[] =>
  security_opt.map((option) => {
    const file = /^seccomp[=:](?!unconfined$|builtin$)(.*)/.exec(option)?.[1];
    return file === undefined ? option : `seccomp=${readProfile(resolve(folder, file))}`;
  });

function readProfile(path: string): string {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile())
    throw new Error(`there is no file ${path}`);
  const text = readFileSync(path, "utf8");
  try {
    JSON.parse(text);
  } catch {
    throw new Error(`the seccomp profile ${path} is not JSON`);
  }
  // Printing the parsed profile would round its 64-bit numbers.
  return text.replace(/("(?:\\.|[^"\\])*")|\s+/g, "$1");
}
