import * as pulumi from "@pulumi/pulumi";
import { DockerEngine } from "../../host/DockerEngine.ts";
import { isPlain } from "../../internal/pulumi/checked.ts";
import { dependsOnOthers } from "../../internal/pulumi/independent.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { declaredNodes } from "../../swarm/cluster/declaredNodes.ts";
import { SwarmCluster } from "../../swarm/SwarmCluster.ts";
import { throwIfComposeProblems } from "../read/readProject.ts";
import type { HostProblem } from "./manager.ts";
import type { ProjectContext } from "./types.ts";

// A preview sees the hosts before the project's dependencies have run, and the update afterwards.

/** True in the preview of an update that may install engines or create the swarm first. */
export const mayBePreparedLater = ({ args, opts }: ProjectContext): boolean =>
  pulumi.runtime.isDryRun() &&
  ([opts?.dependsOn ?? []].flat().length > 0 || args.clusterId !== undefined);

/** True if some resource, such as a firewall's rule, may bring a host back before the project. */
export function mayHostsBeStartedFirst({ args, opts }: ProjectContext): boolean {
  const addresses = Object.values(args.hosts ?? {}).map(({ connection }) => connection.host);
  return !isPlain([addresses, args.clusterId]) || dependsOnOthers(opts);
}

interface Prospect {
  /** True if a dependency may change which swarm the hosts are in. */
  readonly maySwarmChange: boolean;
  /** True if a `SwarmCluster` of this program has the host as a node. */
  readonly isNode: boolean;
  /** True if the project has never run a service on the host. */
  readonly isNew: boolean;
}

/** `expected` means that the preview already lists the steps that mend the problem. */
export function severityInPreview(
  kind: HostProblem["kind"],
  { maySwarmChange, isNode, isNew }: Prospect,
): "refused" | "warned" | "expected" {
  const isUnprepared = kind === "no swarm" || (kind === "no answer" && isNew);
  if (isNode) return isUnprepared && maySwarmChange ? "expected" : "warned";
  // Any resource, such as a rule of a cloud's firewall, may bring a host or a quorum back.
  const mayPass = kind === "no answer" || kind === "unwell";
  return mayPass || maySwarmChange ? "warned" : "refused";
}

/** Throws a ComposeError for the problems that no dependency can mend, and warns of the others. */
export async function reportHostProblems(
  context: ProjectContext,
  problems: readonly HostProblem[],
): Promise<void> {
  if (problems.length === 0) return;
  if (!mayBePreparedLater(context)) throwIfComposeProblems(problems.map(({ message }) => message));
  const { component, args, history } = context;
  const maySwarmChange = await mayDependenciesChangeSwarm(context);
  const usedHosts = Object.values(history.record?.services ?? {}).map(({ host }) => host);
  const refused: string[] = [];
  for (const { kind, host = "", message } of problems) {
    const isNode = declaredNodes().get(args.hosts?.[host]) !== undefined;
    const isNew = !usedHosts.includes(host);
    const severity = severityInPreview(kind, { maySwarmChange, isNode, isNew });
    if (severity === "refused") refused.push(message);
    if (severity !== "warned") continue;
    const warning = `up will fail, unless a dependency of the project mends this first: ${message}`;
    await logWarning(forTerminal(warning), component);
  }
  throwIfComposeProblems(refused);
}

async function mayDependenciesChangeSwarm({ args, opts }: ProjectContext): Promise<boolean> {
  const dependencies = await valueIfKnown([opts?.dependsOn ?? []]);
  if (!dependencies || args.clusterId !== undefined) return true;
  for (const dependency of dependencies.flat()) {
    if (dependency instanceof DockerEngine) continue;
    if (!(dependency instanceof SwarmCluster)) return true;
    if ((await valueIfKnown(dependency.size)) === undefined) return true;
  }
  return false;
}
