import * as pulumi from "@pulumi/pulumi";
import { recordedOfType } from "../lib/pulumi/recorded.ts";
import { valueIfKnown } from "../lib/pulumi/sdk.ts";

// Needed by: programs and states of the first 0.1.0 release (81c5658).

/**
 * What programs of the first release pass as the argument `after`, which is the option `dependsOn`
 * now.
 */
export type After = pulumi.ResourceOptions["dependsOn"];

/** The options of a component, with what such a program passes as an argument. */
export const withAfter = <T extends pulumi.ResourceOptions>(
  opts: T | undefined,
  after: After,
): T | undefined =>
  after === undefined ? opts : (pulumi.mergeOptions(opts, { dependsOn: after }) as T);

/**
 * In the first release a script was a component of its own, below which was its command. That of an
 * etcd member had another identity, so it is taken over only with its record, from which
 * `keptTriggers` prevents a replacement and the loss of its data.
 */
export const formerParent = (
  name: string,
  parent: pulumi.Resource | undefined,
  record: Promise<object | undefined>,
): pulumi.Output<string> =>
  pulumi
    .output(parent?.urn)
    .apply(async (urn = `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}`) => {
      const [stack, project, types] = urn.split("::");
      const outer = types?.replace(/^dockernet:index:(Lab|PracticeNodes)\$/, "") ?? "";
      const isLeft = outer.endsWith(":EtcdMember") && !(await record);
      const chain = isLeft ? [outer] : [outer, "dockernet:index:HostScript"];
      return [stack, project, chain.filter((each) => each !== "").join("$"), name].join("::");
    });

/**
 * The token of an etcd cluster that the first release has created: it was kept on the first
 * member's host. Empty for any other.
 */
export async function formerToken(name: string, prefix: pulumi.Input<string>): Promise<string> {
  const scripts = await recordedOfType<{ readonly stdout: string }>("command:remote:Command");
  const own = `EtcdCluster$dockernet:index:HostScript$command:remote:Command::${name}-creation`;
  const token = scripts
    .find(({ urn }) => urn.endsWith(own) || urn.includes(`${own}@`))
    ?.stdout?.trim();
  return token !== undefined && token.replace(/-[0-9a-f]{12}$/, "") === (await valueIfKnown(prefix))
    ? token
    : "";
}
