import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { digest } from "../../internal/util/digest.ts";
import type { ConnectedPlan, ProjectContext } from "../connect/types.ts";
import { containerArgs } from "../declare/containerArgs.ts";
import { copiedFileLines } from "../declare/copies/copies.ts";
import type { PlannedNetwork, PlannedService } from "../plan/types.ts";
import { fillMarks } from "../read/variables/inputs.ts";

// Digests of the settings whose change replaces a container or a network. A digest needs no
// resource of the update, and is the same on every workstation.

/** The arguments of a `Container` that change in place, or that only the program reads. */
const KEEPING_ARGUMENTS = [
  "advice",
  "cpuSet",
  "cpuShares",
  "creationLabels",
  "healthTimeoutSec",
  "life",
  "memory",
  "mountedSecrets",
  "projectSecrets",
  "restart",
  "restartRetries",
  "stayUpSec",
  "stopGraceSec",
];

export function networkDigest({ args }: ProjectContext, network: PlannedNetwork): string {
  const { name, driver, declared } = network;
  const hasMtu = driver === "overlay" && typeof args.overlayMtu === "number";
  return digest({ name, driver, declared, mtu: hasMtu ? args.overlayMtu : undefined });
}

/** Leaves the image out. Returns undefined if a preview does not know a setting. */
export async function serviceDigest(
  context: ProjectContext,
  { plan, connectionTo }: ConnectedPlan,
  service: PlannedService,
): Promise<string | undefined> {
  const { labels, publishAddress } = connectionTo(service.site.host);
  const site = plan.sites.find(({ host }) => host === service.site.host);
  const networks = new Map(site?.networks.map((each) => [each.key, networkDigest(context, each)]));
  const files = site?.copies ? copiedFileLines(site.copies, service.name) : [];
  const args = containerArgs(plan.project, service, {
    image: "",
    imageEntrypoint: () => [],
    networkName: (key) => networks.get(key) ?? key,
    volumeName: (key) => plan.project.model.volumes?.[key]?.name ?? key,
    bindSource: ({ hostPath }) => hostPath,
    containerId: (other) => other,
    publishAddress,
    healthTimeoutSec: undefined,
    fill: (text) => fillMarks(text, context.args.variables),
    labels,
  });
  const replacing = Object.entries(args).filter(([key]) => !KEEPING_ARGUMENTS.includes(key));
  const known = await valueIfKnown(Object.fromEntries(replacing));
  const settings = { known, files, secrets: service.secretsDigest };
  return known && digest(settings, ["command", "entrypoint", "tests"]);
}
