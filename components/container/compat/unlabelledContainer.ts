import { isDeepStrictEqual } from "node:util";
import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { reportUnknown } from "../../internal/pulumi/probing.ts";
import { covers, isEmpty, sameItems } from "../../internal/util/covers.ts";
import { probedCommand, secondsOf } from "../args/healthProbes.ts";
import { normalizeContainerPath } from "../args/mounts.ts";
import {
  type ContainerContext,
  inspectRecordedContainer,
  labelledDigests,
} from "../declare/context.ts";
import { recordedStep } from "../declare/steps.ts";

// Needed by: containers of the 0.1.0 releases, which have no label with the digests of their
// inputs.

type Values = Partial<pulumi.Unwrap<docker.ContainerArgs>>;

/**
 * Returns the names of the inputs in which an existing container differs from the program. This
 * comparison is for containers of earlier releases, which have no digests label. Returns undefined
 * if the container or its image cannot be inspected.
 */
export async function outdatedInputs(
  { engine, old, component }: ContainerContext,
  wanted: Values,
): Promise<string[] | undefined> {
  if (!engine || !old) return undefined;
  const reportUnreadable = (error: Error) =>
    reportUnknown(`cannot compare containers with the program: ${error.message}`, component);
  const found = await inspectRecordedContainer(engine, old.id).catch(reportUnreadable);
  const image = found && (await engine.image(found.Image).catch(reportUnreadable));
  if (!found || !image) return undefined;
  const { Config: config, HostConfig: host } = found;
  const isDefault = (own: unknown, ofImage: unknown) =>
    isEmpty(own) || isDeepStrictEqual(own, ofImage);
  const withoutKill = (names: readonly string[] | undefined) =>
    names?.filter((name) => name !== "CAP_KILL");
  const ports = Object.entries(host.PortBindings ?? {}).flatMap(([port, all]) =>
    (all ?? []).map(({ HostIp, HostPort }) => `${HostIp}:${Number(HostPort)}:${port}`),
  );
  const mode = host.NetworkMode.replace(/^default$/, "bridge").replace(/:.*/, "");
  const hasNoHostname =
    ["host", "container"].includes(mode) || found.Id.startsWith(config.Hostname ?? "");
  // The first release's `PublishedService` ran without an init process, and used the `hostname`
  // argument only as a DNS alias.
  const isFirstService = !old.init && typeof old.destroyGraceSeconds !== "number";

  const isUpToDate: Partial<Record<keyof Values, unknown>> = {
    capabilities:
      sameItems(withoutKill(old.capabilities?.adds), withoutKill(wanted.capabilities?.adds)) &&
      sameItems(old.capabilities?.drops, wanted.capabilities?.drops),
    cpus: host.NanoCpus === Math.round(Number(wanted.cpus ?? 0) * 1e9),
    healthcheck: hasWantedHealthcheck(
      isDefault(config.Healthcheck?.Test, image.Healthcheck?.Test),
      old.healthcheck,
      wanted.healthcheck,
    ),
    hosts: sameItems(
      host.ExtraHosts,
      wanted.hosts?.map(({ host, ip }) => `${host}:${ip}`),
    ),
    init: isFirstService || old.init === wanted.init,
    labels: sameItems(
      old.labels?.filter(({ label }) => label !== "dockernet.inputs"),
      wanted.labels,
    ),
    logOpts: covers(old.logOpts, wanted.logOpts),
    networkMode: mode === wanted.networkMode?.replace(/:.*/, ""),
    ports: sameItems(
      ports,
      wanted.ports?.map(
        ({ ip = "0.0.0.0", external = 0, internal, protocol = "tcp" }) =>
          `${ip}:${external}:${internal}/${protocol}`,
      ),
    ),
    ulimits: covers(old.ulimits, wanted.ulimits),
    command: wanted.command?.length || isDefault(config.Cmd, image.Cmd),
    entrypoints: wanted.entrypoints?.length || isDefault(config.Entrypoint, image.Entrypoint),
    envs: wanted.envs?.length || isEmpty(old.envs),
    hostname: wanted.hostname
      ? isFirstService || wanted.hostname === config.Hostname
      : hasNoHostname,
    securityOpts: wanted.securityOpts?.length || !old.securityOpts?.includes("no-new-privileges"),
    stopSignal: wanted.stopSignal || isDefault(config.StopSignal, image.StopSignal),
    user: wanted.user || isDefault(config.User, image.User),
    workingDir:
      wanted.workingDir ||
      normalizeContainerPath(config.WorkingDir) === normalizeContainerPath(image.WorkingDir),
  };
  return Object.entries(isUpToDate)
    .filter(([, isSame]) => !isSame)
    .map(([key]) => key);
}

/**
 * Returns true if an existing container has the health check that the program wants. A plain
 * comparison would fail, because each release wrapped the health command in different shell code,
 * and some releases added a placeholder probe to containers without a health check.
 */
function hasWantedHealthcheck(
  isOfImage: boolean,
  found: Values["healthcheck"],
  wanted: Values["healthcheck"],
): boolean {
  const had = found?.tests ?? [];
  const tests = wanted?.tests ?? ["NONE"];
  if (tests[0] === "NONE") return isOfImage || had.join().includes("exec sleep 86400");
  const command = probedCommand(tests);
  if (command !== undefined) return command === (probedCommand(had) ?? had[1]);
  const sameTime = (key: "interval" | "timeout" | "startPeriod") =>
    !wanted?.[key] || secondsOf(wanted[key]) === secondsOf(found?.[key] ?? "");
  return (
    isDeepStrictEqual(had, tests) &&
    covers(found?.retries, wanted?.retries) &&
    sameTime("interval") &&
    sameTime("timeout") &&
    sameTime("startPeriod")
  );
}

/** Earlier releases wrote no label with digests, and had no step that waits for the container. */
export async function isFromEarlierRelease(context: ContainerContext): Promise<boolean> {
  const { old } = context;
  if (old === undefined || labelledDigests(old) !== undefined) return false;
  return !(await recordedStep(context, "ready"));
}
