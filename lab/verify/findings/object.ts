import type { Finding } from "../../hosts/finding.ts";
import { containerFaults } from "./container.ts";
import { type EnvironmentContext, environmentHost } from "./context.ts";
import { hostFaults } from "./host.ts";
import { namespaceFaults } from "./namespace.ts";
import { networkFaults } from "./network.ts";

/**
 * An object of an environment, by its name on a host; `on` is undefined for the host that runs
 * `lab`.
 */
export interface ObjectRef {
  readonly kind: string;
  readonly name: string;
  readonly on: string | undefined;
}

/** What is wrong with a container, network or namespace, or else with its host. */
export function objectFaults(
  context: EnvironmentContext,
  { kind, name, on }: ObjectRef,
): Promise<Finding[]> {
  const host = environmentHost(context, on);
  if (kind === "container") return containerFaults(context, host, name);
  if (kind === "network") return networkFaults(context, host, name);
  return kind === "namespace" ? namespaceFaults(context, host, name) : hostFaults(host);
}
