import * as z from "zod";

/** Name of the host of a container or namespace. Defaults to the host that runs `lab`. */
const on = z.string().optional();
export const InContainer = z.strictObject({ container: z.string(), on });

/** Where a probe starts: a host, inside a container, or inside a network namespace. */
export const Source = z.union([
  z.literal("host"),
  z.strictObject({ host: z.string() }),
  InContainer,
  z.strictObject({ namespace: z.string(), on }),
]);
export type Source = z.infer<typeof Source>;

/**
 * What a probe is aimed at: a container or the bridge of a network, by the address it has at that moment, or a fixed
 * address or name.
 */
export const Target = z.union([
  InContainer,
  z.strictObject({ gateway: z.string() }),
  /** `of` names the container that holds the address. If it is stopped, the probe would reach an unrelated host. */
  z.strictObject({ address: z.string(), of: z.string().optional() }),
]);
export type Target = z.infer<typeof Target>;
