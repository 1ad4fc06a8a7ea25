import type { Life } from "../../container/watch/life.ts";
import {
  isAwaitedAs,
  isHealthcheckOff,
  isJob,
  isOptional,
  joinedService,
  NAMESPACE_KEYS,
  restartPolicyOf,
  runningServices,
} from "../model/services.ts";
import type { ComposeModel } from "../model/types.ts";

/** Decides whether a service is a server, a task or a job. */
export function lifeOf(model: ComposeModel, name: string): Life {
  const otherKind = serverSignsOf(model, name).length > 0 ? "server" : "task";
  return {
    kind: isJob(model, name) ? "job" : otherKind,
    healthcheck: isAwaitedAs(model, name, "service_healthy") ? "required" : "optional",
    rerunsFailedJob: true,
    isOptional: isOptional(model, name),
    hasDependents: runningServices(model).some(([, { depends_on }]) => depends_on?.[name]),
  };
}

/**
 * Returns what marks a service as a server. A plain `depends_on` and the settings of the image do
 * not, because migrations and seeds often have both.
 */
export function serverSignsOf(model: ComposeModel, name: string): string[] {
  const service = model.services[name] ?? {};
  const signs = {
    ports: service.ports?.length,
    expose: service.expose?.length,
    healthcheck: service.healthcheck && !isHealthcheckOff(service),
    restart: ["always", "unless-stopped"].includes(restartPolicyOf(service).policy),
    "a dependent with service_healthy": isAwaitedAs(model, name, "service_healthy"),
    "a service in its namespace": runningServices(model).some(([, other]) =>
      NAMESPACE_KEYS.some((key) => joinedService(other[key]) === name),
    ),
  };
  return Object.entries(signs).flatMap(([sign, isPresent]) => (isPresent ? sign : []));
}
