import type * as pulumi from "@pulumi/pulumi";
import { HostScript } from "../../host/HostScript.ts";
import { gatedExceptInPreview } from "../../internal/pulumi/gated.ts";
import { declareChildrenAsync } from "../../internal/pulumi/sdk.ts";
import { clientUrl } from "../args/settings.ts";
import type { Cluster } from "../args/validate.ts";
import { slownessVariable } from "../members/members.ts";
import { describeAccessChange } from "./access.ts";
import { CLIENTS_SCRIPT, type ClientPlan } from "./plan.ts";

/**
 * Declares the step that keeps etcd's users and roles as `clients` says, if a client has or has had
 * prefixes. Returns the step's output.
 */
export function keepRights(
  cluster: Cluster,
  clientPlan: Promise<ClientPlan>,
  token: pulumi.Output<string>,
  quorum: pulumi.Output<string>,
): Promise<pulumi.Input<string>> {
  const { name, component, clients, firstLivingMember, livingIdentities, options } = cluster;
  const url = livingIdentities.apply(([first]) => (first ? clientUrl(first) : ""));
  return declareChildrenAsync(component as pulumi.ComponentResource, async () => {
    const { access } = await clientPlan;
    if (access === "") return "";
    const step = new HostScript(
      `${name}-clients`,
      {
        host: firstLivingMember.host,
        script: CLIENTS_SCRIPT,
        variables: {
          NAME: firstLivingMember.memberName,
          CLIENT_URL: gatedExceptInPreview(url, quorum),
          ACCESS: access,
          TOKEN: token,
          SLOWNESS: slownessVariable(cluster),
        },
        spansHosts: true,
        describeChange: ({ before }) => describeAccessChange(before.ACCESS ?? "", access, clients),
      },
      // The users end with the cluster, and stay if this step moves to another member's host.
      { ...options, retainOnDelete: true },
    );
    return step.stdout;
  });
}
