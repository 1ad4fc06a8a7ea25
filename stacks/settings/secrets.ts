import * as pulumi from "@pulumi/pulumi";
import type { Config } from "./resolved.ts";

type Secrecy = Pick<Config, "secret">;

/** The value of a setting that may be a secret, as an input. */
export const settingInput = ({ secret }: Secrecy, value: string): pulumi.Input<string> =>
  secret ? pulumi.secret(value) : value;

/** The settings of an archive, as the argument of a component. */
export const archiveInput = <T extends { readonly url?: string }>(
  secrecy: Secrecy,
  { url, ...rest }: T,
): Omit<T, "url"> & { readonly url?: pulumi.Input<string> } => ({
  ...rest,
  url: url && settingInput(secrecy, url),
});
