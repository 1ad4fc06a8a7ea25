import type { Finding } from "../../../components/internal/index.ts";
import { containerFaults } from "./container.ts";
import { type EnvironmentContext, environmentHost } from "./context.ts";
import { hostFaults } from "./host.ts";
import { namespaceFaults } from "./namespace.ts";
import { networkFaults } from "./network.ts";

/**
 * Identifies an object of an environment, such as a container. `on` names the host that has the
 * object, and is undefined for the workstation.
 */
export interface ObjectRef {
  readonly kind: string;
  readonly name: string;
  readonly on: string | undefined;
}

/**
 * Returns the faults of a container, network or namespace. For any other kind of object, returns
 * the faults of the object's host.
 */
export function objectFaults(
  context: EnvironmentContext,
  { kind, name, on }: ObjectRef,
): Promise<Finding[]> {
  const host = environmentHost(context, on);
  if (kind === "container") return containerFaults(context, host, name);
  if (kind === "network") return networkFaults(context, host, name);
  if (kind === "namespace") return namespaceFaults(context, host, name);
  return hostFaults(host);
}
