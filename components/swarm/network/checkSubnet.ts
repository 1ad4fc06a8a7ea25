import type * as pulumi from "@pulumi/pulumi";
import { lastRunOf, type Variables, variablesUnchanged } from "../../host/access/lastRun.ts";
import { awaitDependencies, refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { NodeNetworksRecord } from "../../internal/state/records/swarm.ts";
import { type DeclaredOverlay, hostsOf } from "./hosts.ts";
import {
  networksToRecord,
  overlapIn,
  refuseIncompleteSurvey,
  surveyNetworks,
} from "./nodeNetworks.ts";

/**
 * Throws if an overlay gets a `subnet` that overlaps a network of a node. Returns the networks that
 * network.sh avoids for an overlay without a subnet. `identity` has the variables whose change
 * replaces the overlay.
 */
export async function checkSubnet(
  network: pulumi.Resource,
  name: string,
  args: DeclaredOverlay,
  identity: Variables,
  opts: pulumi.ComponentResourceOptions | undefined,
): Promise<pulumi.Input<readonly string[]>> {
  const last = await lastRunOf(name, args.manager, network);
  const subnet = await valueIfKnown(identity.SUBNET);
  // An overlay that keeps its `subnet` is accepted even in a new swarm, so that a recovery goes on.
  const deciding = subnet ? ["SUBNET"] : Object.keys(identity);
  if (last && (await variablesUnchanged(last, deciding, identity)))
    return NodeNetworksRecord.read(last)?.nodeNetworks ?? [];

  // The dependencies of the component and of the id may start the hosts and make the swarm.
  await Promise.all([awaitDependencies(network, opts), valueIfKnown(args.clusterId)]);
  const survey = await surveyNetworks(hostsOf(args));
  const networkName = await valueIfKnown(args.networkName);
  const subject = `swarm network ${networkName ?? name}`;
  if (survey.overlays.includes(`${networkName} ${subnet}`)) return [];
  const overlap = subnet && overlapIn(survey, [subnet]);
  if (overlap) {
    throw refusal(
      `${subject}: the subnet ${overlap}, which the overlay would hide from its containers. ` +
        "Choose another subnet, or set none",
    );
  }
  refuseIncompleteSurvey(survey, subject);
  return subnet ? [] : networksToRecord(survey);
}
