import * as pulumi from "@pulumi/pulumi";

// Needed by: Pulumi states created by dockernet's first 0.1.0 release (commit 81c5658).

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
