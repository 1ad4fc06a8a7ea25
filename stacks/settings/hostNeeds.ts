import type { EngineSource } from "../../components/host/index.ts";
import { describedLab } from "../labs/index.ts";
import { hasPracticeNodes, hostsOf, labsOn } from "./placement.ts";
import type { Config } from "./resolved.ts";

/**
 * Returns the Docker version to install on one of the user's hosts, or undefined if no lab on that
 * host needs Docker.
 */
export function hostEngine(config: Config, host: string): EngineSource | undefined {
  const labs = labsOn(config, host).filter((lab) => describedLab(lab).needs.engine);
  const [wanted] = labs.flatMap(
    (lab) => describedLab(lab).hostEngine?.(config.settings[lab]) ?? [],
  );
  return wanted ?? (labs.length > 0 ? { anyVersion: true } : undefined);
}

/**
 * Returns the addresses of the other hosts that a host must be able to reach. The list is empty
 * unless the environment has a multi-host lab.
 */
export function peersOf(config: Config, host: string): string[] {
  const hasMultiHostLab = config.labs.some((lab) => hostsOf(config, lab) === "all");
  if (!hasMultiHostLab) return [];
  const peers = config.hosts.filter(({ name, gone }) => name !== host && !gone);
  return peers.map(({ address }) => address);
}

/**
 * True if the environment needs the workstation's Docker engine: to run a lab, to run practice
 * nodes, or to provide images that are copied to the hosts.
 */
export const usesLocalEngine = (config: Config): boolean =>
  hasPracticeNodes(config) ||
  config.labs.some((lab) => {
    const { engine, images, hasUserImages = false } = describedLab(lab).needs;
    const isOnWorkstation = hostsOf(config, lab) === undefined;
    if (isOnWorkstation) return engine;
    return config.copiesImages && (images.length > 0 || hasUserImages);
  });
