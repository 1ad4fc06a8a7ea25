import * as z from "zod";

/** Name of the host of an object. Defaults to the host that runs `lab`. */
export const on = z.string().optional();
export const InContainer = z.strictObject({ container: z.string(), on });

/**
 * A container in whose network namespace a probe runs. `owner` is the container that it has joined,
 * on the same host.
 */
export const Probed = InContainer.extend({
  owner: z.strictObject({ container: z.string() }).optional(),
});
export type Probed = z.infer<typeof Probed>;

/**
 * The id of the image for the temporary containers of probes, by the name of the host; `local` is
 * the host that runs `lab`.
 */
export const ProbeImages = z.record(z.string(), z.string());

/** Where a probe starts: a host, inside a container, or inside a network namespace. */
export const Source = z.union([
  z.literal("host"),
  z.strictObject({ host: z.string() }),
  InContainer,
  z.strictObject({ namespace: z.string(), on }),
]);
export type Source = z.infer<typeof Source>;

/** Whether a probe starts on a host itself, outside its containers and namespaces. */
export const isHost = (source: Source): source is "host" | { host: string } =>
  source === "host" || "host" in source;

/** The name of the host on which a probe starts; undefined for the one that runs `lab`. */
export function hostOfSource(source: Source): string | undefined {
  if (source === "host") return undefined;
  return "host" in source ? source.host : source.on;
}

/** A host itself, as the start of a probe. */
export const fromHost = (on: string | undefined): Source =>
  on === undefined ? "host" : { host: on };

/**
 * What a probe is aimed at: a container or the bridge of a network, by the address it has at that
 * moment, or a fixed address or name.
 */
export const Target = z.union([
  InContainer,
  z.strictObject({ gateway: z.string(), on }),
  /**
   * `of` names the container that holds the address. If it is stopped, the probe would reach an
   * unrelated host.
   */
  z.strictObject({ address: z.string(), of: z.string().optional(), on }),
]);
export type Target = z.infer<typeof Target>;
