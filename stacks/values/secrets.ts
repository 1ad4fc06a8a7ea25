import * as pulumi from "@pulumi/pulumi";

interface Secrecy {
  readonly secret?: boolean | undefined;
}

/**
 * Returns a setting's value as a Pulumi input, marked as a secret if the stack has any secret
 * dockernet setting.
 */
export const settingInput = ({ secret }: Secrecy, value: string): pulumi.Input<string> =>
  secret ? pulumi.secret(value) : value;

/**
 * Converts the settings of a download archive into a component argument. The URL is marked as a
 * secret if the stack has any secret dockernet setting.
 */
export const archiveInput = <T extends { readonly url?: string }>(
  secrecy: Secrecy,
  { url, ...rest }: T,
): Omit<T, "url"> & { readonly url?: pulumi.Input<string> } => ({
  ...rest,
  url: url && settingInput(secrecy, url),
});
