import * as z from "zod";

/**
 * The name of the host that has the container, network or namespace. Defaults to the workstation.
 */
export const on = z.string().optional();
export const InContainer = z.strictObject({ container: z.string(), on });
export type InContainer = z.infer<typeof InContainer>;

/**
 * A container in whose network namespace a probe runs. If the container shares the network
 * namespace of another container on the same host, `owner` names that other container.
 */
export const ProbedContainer = InContainer.extend({
  owner: z.strictObject({ container: z.string() }).optional(),
});
export type ProbedContainer = z.infer<typeof ProbedContainer>;

/**
 * Maps each host name to the id of the image that the probes' temporary containers run on that
 * host. The key `local` stands for the workstation.
 */
export const ProbeImages = z.record(z.string(), z.string());

/** The place from which a probe sends its traffic: a host, a container or a network namespace. */
export const Source = z.union([
  z.literal("host"),
  z.strictObject({ host: z.string() }),
  InContainer,
  z.strictObject({ namespace: z.string(), on }),
]);
export type Source = z.infer<typeof Source>;

/** True if a probe starts directly on a host, and not inside a container or network namespace. */
export const isHost = (source: Source): source is "host" | { host: string } =>
  source === "host" || "host" in source;

/** Returns the name of the host on which a probe starts, or undefined for the workstation. */
export function hostOfSource(source: Source): string | undefined {
  if (source === "host") return undefined;
  return "host" in source ? source.host : source.on;
}

/** Returns the `Source` for a probe that starts directly on the host named `on`. */
export const fromHost = (on: string | undefined): Source =>
  on === undefined ? "host" : { host: on };

/**
 * The destination of a probe: a container, the bridge of a network, or a fixed address or DNS name.
 * The address of a container or bridge is looked up when the probe runs.
 */
export const Target = z.union([
  InContainer,
  z.strictObject({ gateway: z.string(), on }),
  /**
   * A fixed address as a probe's target. If a container holds the address, `of` names that
   * container. The container must be running, because otherwise the probe could reach an unrelated
   * host with the same address.
   */
  z.strictObject({ address: z.string(), of: z.string().optional(), on }),
]);
export type Target = z.infer<typeof Target>;

/** An address on a simulated outside host. `of` names the container that keeps its namespace alive. */
export interface OutsideAddress {
  readonly address: string;
  readonly of: string;
}
