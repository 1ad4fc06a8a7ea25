import {
  isDockerRule,
  mayHold,
  type Rule,
  rulePathsIn,
} from "../../../../components/host/index.ts";
import {
  type Finding,
  markAsDeliberate,
  markAsGuess,
  problem,
} from "../../../../components/internal/index.ts";
import { commandIn } from "../../../hosts/netns.ts";
import { hasAddress } from "../../../hosts/observe.ts";
import type { NatTranslation, Path } from "../../trace/path.ts";
import { type Publication, publisherAt } from "../../trace/published.ts";

/**
 * Reports a NAT rule that sends the packets for a published port to another server than the
 * container. That server may respond, so no probe would reveal this fault.
 */
export async function divertedPortFaults(
  path: Path,
  publication: Publication | undefined,
): Promise<Finding[]> {
  if (!publication?.translation?.dnat) return [];
  const { root, container, netns } = publication;
  const { before, after, dnat } = publication.translation;
  const isOfContainer =
    Object.values(container.addresses).includes(after.destination) ||
    netns?.interfaces.some((each) => hasAddress(each, after.destination)) ||
    (await publisherAt(root, after))?.container === container;
  if (isOfContainer) return [];
  // The engine does not list a container's address on docker_gwbridge. If the container has lost
  // that address, Docker's rule is still right.
  if (isDockerRule(dnat.rule) && path.ending !== "delivered") return [];

  const rules = rulesLeadingTo(dnat);
  // kube-proxy shares the DNAT rule among all addresses of a service, and selects the port earlier.
  const selector = rules.find(({ conditions }) => conditions.some(({ of }) => of === "port"));
  const { text, removal } = selector ?? dnat.rule;
  const server = `${after.destination}:${after.port}`;
  const what =
    `${container.name} loses its published port ${before.port}, because a NAT rule of ` +
    `${root.name} sends the packets to ${server} first (${text})`;
  const caution =
    `${server} gets none of the rule's packets after the fix, and a program such as kube-proxy ` +
    `writes its rule again, so also free the port there, or publish ${container.name} on another port`;
  const found = problem("port-diverted", what, { fix: commandIn(root, removal), caution });
  const doubtful = rules.find(({ isExact }) => !isExact);
  if (doubtful) return [markAsGuess(found, `the packets may not match ${doubtful.text}`)];
  return [markAsDeliberate(found)];
}

/** Returns the jumps that lead the packets to a NAT rule, followed by that rule. */
function rulesLeadingTo({ firewall, hook, packets, rule }: NatTranslation): Rule[] {
  const trails = rulePathsIn(firewall)
    .filter((way) => way.rule === rule && way.hook === hook && mayHold(way.conditions, packets))
    .map(({ trail }) => trail);
  const certain = trails.find((trail) => trail.every(({ isExact }) => isExact));
  return [...(certain ?? trails[0] ?? []), rule];
}
