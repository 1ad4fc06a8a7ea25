import * as pulumi from "@pulumi/pulumi";
import { withoutPlainAliases } from "./plainAliases.ts";
import { portableTrigger } from "./portableTrigger.ts";

/**
 * Options that the SDK does not pass to a component's children. It passes providers and `protect`
 * itself (resource.js).
 */
const FOR_CHILDREN = ["dependsOn", "deletedWith", "replaceWith", "replacementTrigger"] as const;

/**
 * Options for the component itself, without those that {@link childOptions} passes to its children.
 * On the component, `dependsOn` would make every child wait, and the replacement options would also
 * replace the component. `formerTypes` are the tokens that the component had in earlier releases,
 * so that their state keeps its resources. `plainType` is the type of the plain resource that the
 * component can take over through an alias.
 */
export const componentOptions = (
  given: pulumi.ComponentResourceOptions = {},
  formerTypes: readonly string[] = [],
  plainType?: string,
): pulumi.ComponentResourceOptions => {
  const options = plainType === undefined ? given : withoutPlainAliases(given, plainType);
  const own = Object.entries(options).filter(([key]) => !FOR_CHILDREN.some((each) => each === key));
  const aliases = formerTypes.map((type) => ({ type }));
  return pulumi.mergeOptions(Object.fromEntries(own), {
    transformations: [portableTrigger],
    ...(aliases.length > 0 && { aliases }),
  });
};

/**
 * Options for a component's child: its own, plus the component's `dependsOn`, `deletedWith`,
 * `replaceWith` and `replacementTrigger`. Without these the state does not record the component's
 * dependencies for the child, so a destroy may delete both at once.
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
