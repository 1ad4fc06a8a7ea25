import { Provider } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { withFinalTransformation } from "./sdk.ts";

const declared = new WeakMap<pulumi.Resource, Provider>();

/**
 * Returns true if the stack has disabled the default command provider, and the program passes no
 * explicit command provider to the component.
 */
function lacksProvider(component: pulumi.Resource | undefined): boolean {
  if (component?.getProvider("command:local:Command")) return false;
  const config = new pulumi.Config("pulumi");
  // Pulumi's CLI treats an empty string in `pulumi:disable-default-providers` as an empty list, so
  // do not parse an empty string as JSON.
  const disabled = config.get("disable-default-providers")
    ? config.requireObject<string[]>("disable-default-providers")
    : [];
  return disabled.some((name) => ["*", "command"].includes(name.trim()));
}

/**
 * Declares a command provider, as the child `NAME-command`, if the component would otherwise have
 * none. The author of a program that only declares Docker resources has no reason to pass a command
 * provider.
 */
export function ensureCommandProvider(component: pulumi.Resource, name: string): void {
  if (!lacksProvider(component)) return;
  // The provider inherits the component's transformations, which may add inputs that are meant for
  // a Docker container. The command provider accepts no inputs, so strip them.
  const withoutInputs: pulumi.ResourceTransformation = ({ opts }) => ({ props: {}, opts });
  const declare = () => new Provider(`${name}-command`, {}, { parent: component });
  declared.set(component, withFinalTransformation(component, withoutInputs, declare));
}

/**
 * Returns the provider option for a component's command resources, or undefined if the component
 * has no command provider.
 */
export function commandOptions(
  component: pulumi.Resource | undefined,
): { readonly provider?: Provider } | undefined {
  const provider = component && declared.get(component);
  if (provider) return { provider };
  return lacksProvider(component) ? undefined : {};
}
