import { Provider } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { transformedLast } from "./sdk.ts";

const declared = new WeakMap<pulumi.Resource, Provider>();

/**
 * True if the stack has disabled the default command provider, and the program gives the component
 * no other.
 */
function lacksProvider(component: pulumi.Resource): boolean {
  if (component.getProvider("command:local:Command")) return false;
  const config = new pulumi.Config("pulumi");
  // The CLI takes an empty string for an empty list.
  const disabled = config.get("disable-default-providers")
    ? config.requireObject<string[]>("disable-default-providers")
    : [];
  return disabled.some((name) => ["*", "command"].includes(name.trim()));
}

/**
 * Declares the child `NAME-command` if the component would otherwise have no command provider. A
 * program that only names Docker resources has no reason to pass one.
 */
export function ensureCommandProvider(component: pulumi.Resource, name: string): void {
  if (!lacksProvider(component)) return;
  // Programs use transformations to add inputs to the container, and this provider takes no inputs.
  const withoutInputs: pulumi.ResourceTransformation = ({ opts }) => ({ props: {}, opts });
  const declare = () => new Provider(`${name}-command`, {}, { parent: component });
  declared.set(component, transformedLast(component, withoutInputs, declare));
}

/** Options for a component's command; undefined if the component has no command provider. */
export function commandOptions(
  component: pulumi.Resource,
): { readonly provider?: Provider } | undefined {
  const provider = declared.get(component);
  if (provider) return { provider };
  return lacksProvider(component) ? undefined : {};
}
