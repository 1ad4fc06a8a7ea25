import { type Finding, problem, sh, withHostInFixes } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import type { Netns } from "../../hosts/netns.ts";
import type { ObservedHost } from "../../hosts/session.ts";
import { startAdvice, swarmAttachmentFaults } from "./swarmAttachment.ts";

/** Reports a container on `host` that is not running. Any of `hosts` may be its swarm's manager. */
export async function stoppedFaults(
  { hosts }: { readonly hosts: readonly ObservedHost[] },
  host: ObservedHost,
  container: Container,
): Promise<Finding[]> {
  const ofSwarm = await swarmAttachmentFaults(hosts, host, container);
  return ofSwarm.length > 0 ? ofSwarm : withHostInFixes(host.on, [stoppedFault(container)]);
}

export function stoppedFault(container: Container): Finding {
  const { name, details } = container;
  if (details.isRestarting) {
    const what = `the container ${name} restarts in a loop: it ends with exit code ${details.exitCode}`;
    return problem("container-stopped", what, sh`docker logs --tail 20 ${name}`);
  }
  const why =
    details.error === ""
      ? `ended with exit code ${details.exitCode}`
      : `could not start: ${details.error}`;
  return problem(
    "container-stopped",
    `the container ${name} is not running: it ${why}`,
    startAdvice(container),
  );
}

export const pausedFaults = ({ name, paused }: Container): Finding[] =>
  paused
    ? [problem("container-paused", `the container ${name} is paused`, sh`docker unpause ${name}`)]
    : [];

/**
 * Reports the paused containers in a namespace. Probes cannot detect a pause, because the kernel
 * still responds to pings and TCP handshakes.
 */
export const diagnosePausedContainers = (netns: Netns | undefined): { faults: Finding[] } => ({
  faults:
    netns?.kind === "container"
      ? withHostInFixes(netns.host.on, netns.containers.flatMap(pausedFaults))
      : [],
});
