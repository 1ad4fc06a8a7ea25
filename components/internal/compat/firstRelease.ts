import * as pulumi from "@pulumi/pulumi";

// Needed by: Pulumi programs written for, and Pulumi states created by, dockernet's first 0.1.0
// release (commit 81c5658).

/**
 * The type of the `after` argument, which programs written for the first release pass instead of
 * the resource option `dependsOn`.
 */
export type After = pulumi.ResourceOptions["dependsOn"];

/**
 * Returns a component's resource options, with the first release's `after` argument merged into
 * `dependsOn`.
 */
export const withAfter = <T extends pulumi.ResourceOptions>(
  opts: T | undefined,
  after: After,
): T | undefined =>
  after === undefined ? opts : (pulumi.mergeOptions(opts, { dependsOn: after }) as T);

/**
 * Returns the URN of the parent that a host script's Command resource had in dockernet's first
 * release, for use in an alias. In that release the parent was a `HostScript` component. An etcd
 * member's script had different replacement triggers then, so that script gets the alias only if
 * its last run is recorded in the Pulumi state. `triggersOf` needs that run's triggers to
 * prevent a replacement, which would delete the member's data.
 */
export const firstReleaseParentUrn = (
  name: string,
  parent: pulumi.Resource | undefined,
  record: Promise<object | undefined>,
): pulumi.Output<string> =>
  pulumi
    .output(parent?.urn)
    .apply(async (urn = `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}`) => {
      const [stack, project, types] = urn.split("::");
      const outer = types?.replace(/^dockernet:index:(Lab|PracticeNodes)\$/, "") ?? "";
      const skipsAlias = outer.endsWith(":EtcdMember") && !(await record);
      const chain = skipsAlias ? [outer] : [outer, "dockernet:index:HostScript"];
      return [stack, project, chain.filter((each) => each !== "").join("$"), name].join("::");
    });
