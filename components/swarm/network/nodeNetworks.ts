import * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import type { Host } from "../../host/machines/host.ts";
import { connection, refusal, unknown } from "../../internal/pulumi/sdk.ts";
import { readFacts, shellScript } from "../../internal/shell/facts.ts";
import { isAddress, networkOf, overlap, withoutPrefix } from "../../internal/util/cidr.ts";

// A container on an overlay cannot reach a machine whose address is in the overlay's subnet. So the
// program reads the nodes' networks before it creates a swarm or an overlay. Later runs repeat the
// recorded networks, because a new route on a host must not change a step.

export interface AskedHost {
  /** How messages name the host. */
  readonly name: string;
  readonly host: Host;
  /** True to also ask for the swarm's nodes and overlays. */
  readonly isManager?: boolean;
}

export interface NodeNetwork {
  readonly cidr: string;
  /** Such as `a network of node2`. */
  readonly description: string;
}

export interface NetworkSurvey {
  readonly networks: readonly NodeNetwork[];
  /** The addresses of the swarm's nodes, each as `ADDRESS/32`. */
  readonly nodes: readonly string[];
  /** The swarm's networks, each as `NAME SUBNET`. */
  readonly overlays: readonly string[];
  readonly hasSwarm: boolean;
  /** A message for each host that has not answered. */
  readonly failures: readonly string[];
}

export async function surveyNetworks(hosts: readonly AskedHost[]): Promise<NetworkSurvey> {
  const questions = hosts.map(async ({ name, host, isManager }) => {
    const script = new URL("survey.sh", import.meta.url);
    const variables = { ASKS_MANAGER: isManager ? "yes" : "" };
    const printed = await askHost(host, shellScript([{ script, variables, call: "survey" }]));
    return { name, printed };
  });
  return parseSurvey(await Promise.all(questions));
}

/** `printed` is undefined if a preview cannot ask the host yet. */
export function parseSurvey(
  answers: readonly { name: string; printed: string | Error | undefined }[],
): NetworkSurvey {
  const answered = answers.flatMap(({ name, printed }) =>
    typeof printed === "string" ? { name, facts: readFacts(printed) } : [],
  );
  const ofHosts = answered.flatMap(({ name, facts }) =>
    described(facts.all("network"), `a network of ${name}`),
  );
  const ofSwarm = answered.flatMap(({ facts }) =>
    described(facts.all("node"), "the address of a node"),
  );
  return {
    networks: [...ofHosts, ...ofSwarm],
    nodes: ofSwarm.map(({ cidr }) => cidr),
    overlays: answered.flatMap(({ facts }) => facts.all("overlay")),
    hasSwarm: answered.some(({ facts }) => (facts.get("swarm") ?? "inactive") !== "inactive"),
    failures: answers.flatMap(({ name, printed }) =>
      printed instanceof Error ? `cannot read the networks of ${name}: ${printed.message}` : [],
    ),
  };
}

const described = (cidrs: readonly string[], description: string): NodeNetwork[] =>
  cidrs
    .filter((cidr) => /\/([12]?\d|3[0-2])$/.test(cidr) && isAddress(withoutPrefix(cidr)))
    .map((cidr) => ({ cidr: networkOf(cidr), description }));

/** Says which of the nodes' networks a range overlaps, if any. */
export function overlapIn(
  { networks }: NetworkSurvey,
  ranges: readonly string[],
): string | undefined {
  for (const range of ranges) {
    const hidden = networks.find(({ cidr }) => overlap(range, cidr));
    if (hidden) return `${range} overlaps ${hidden.cidr}, ${hidden.description}`;
  }
  return undefined;
}

/** In a preview, the update may still start a silent host or mend its login, and then asks again. */
export function refuseIncompleteSurvey({ failures }: NetworkSurvey, subject: string): void {
  if (failures.length === 0 || pulumi.runtime.isDryRun()) return;
  throw refusal(
    `${subject}: ${failures.join("; ")}\nStart that host, or mark a lost host as gone, and run up again`,
  );
}

/**
 * Returns the value of a step's variable NODE_NETWORKS. A preview does not know the value, because
 * the update may install engines, whose bridges are further networks.
 */
export function networksToRecord({ networks }: NetworkSurvey): pulumi.Output<string[]> {
  if (connection() && pulumi.runtime.isDryRun()) return pulumi.output(unknown as string[]);
  return pulumi.output([...new Set(networks.map(({ cidr }) => cidr))].sort());
}
