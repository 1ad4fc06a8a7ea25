import * as pulumi from "@pulumi/pulumi";
import { watchDeclarations } from "./abandoned.ts";
import { withoutPlainAliases } from "./plainAliases.ts";
import { portableTrigger } from "./portableTrigger.ts";
import { prepareSdk } from "./sdk.ts";

/**
 * The resource options that Pulumi's SDK does not pass from a component to its children. The SDK
 * does pass providers and `protect` (see resource.js in the SDK).
 */
const FOR_CHILDREN = ["dependsOn", "deletedWith", "replaceWith", "replacementTrigger"] as const;

/**
 * Returns the resource options for a component itself, without the options that
 * {@link childOptions} passes to the children. On the component, `dependsOn` would make every child
 * wait, and the replacement options would also replace the component.
 *
 * `formerTypes` are the component's type tokens in earlier releases; they become aliases, so that
 * existing stacks keep their resources. `plainType` is the type of the plain Docker resource that
 * the component can take over through an alias.
 */
export const componentOptions = (
  given: pulumi.ComponentResourceOptions = {},
  formerTypes: readonly string[] = [],
  plainType?: string,
): pulumi.ComponentResourceOptions => {
  prepareSdk();
  const options = plainType === undefined ? given : withoutPlainAliases(given, plainType);
  const own = Object.entries(options).filter(([key]) => !FOR_CHILDREN.some((each) => each === key));
  const aliases = formerTypes.map((type) => ({ type }));
  return pulumi.mergeOptions(Object.fromEntries(own), {
    transformations: [portableTrigger, watchDeclarations()],
    ...(aliases.length > 0 && { aliases }),
  });
};

/**
 * Returns the resource options for a component's child: the options in `own`, plus the component's
 * `dependsOn`, `deletedWith`, `replaceWith` and `replacementTrigger`. Otherwise the Pulumi state
 * would not record the component's dependencies for the child, and a destroy could delete the child
 * and a dependency at the same time.
 */
export function childOptions<T extends pulumi.ResourceOptions>(
  component: pulumi.ComponentResourceOptions = {},
  own: T,
): T {
  const given = FOR_CHILDREN.filter((key) => component[key] !== undefined).map((key) => [
    key,
    component[key],
  ]);
  return pulumi.mergeOptions(Object.fromEntries(given), own) as T;
}
