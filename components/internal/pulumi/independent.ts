import type * as pulumi from "@pulumi/pulumi";

// A preview sees a host before any dependency has run. A resource of the user, such as a firewall's
// rule or a script, may still change what the host answers. Our engines and clusters do not.

const independent = new WeakSet<object>();

/** True if `dependsOn` has a resource that may change a host's network or logins. */
export const dependsOnOthers = ({ dependsOn = [] }: pulumi.ResourceOptions = {}): boolean =>
  ![dependsOn].flat().every((dependency) => independent.has(dependency));

/** True if a resource may wait for such a resource, also through its parent. */
export const waitsForOthers = (opts: pulumi.ResourceOptions = {}): boolean =>
  opts.parent ? !independent.has(opts.parent) : dependsOnOthers(opts);

/** Declares that neither a component nor its children change a host's network or logins. */
export function noteHarmless(
  component: pulumi.ComponentResource,
  opts: pulumi.ResourceOptions | undefined,
): void {
  if (!waitsForOthers(opts)) independent.add(component);
}
