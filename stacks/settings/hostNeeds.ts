import type { EngineSource } from "../../components/docker-engine/source.ts";
import { describedLab } from "../labs/index.ts";
import { hasPracticeNodes, hostsOf, labsOn } from "./placement.ts";
import type { Config } from "./resolved.ts";

/** The engine that labs install on one of the user's hosts; undefined if they need none there. */
export function hostEngine(config: Config, host: string): EngineSource | undefined {
  const labs = labsOn(config, host).filter((lab) => describedLab(lab).needs.engine);
  const [wanted] = labs.flatMap(
    (lab) => describedLab(lab).hostEngine?.(config.settings[lab]) ?? [],
  );
  return wanted ?? (labs.length > 0 ? { anyVersion: true } : undefined);
}

/** The addresses that a host must reach for a lab across hosts. */
export const peersOf = (config: Config, host: string): string[] =>
  config.labs.some((lab) => hostsOf(config, lab) === "all")
    ? config.hosts.flatMap(({ name, address, gone }) => (name === host || gone ? [] : address))
    : [];

/**
 * Whether the environment uses the local engine: for a lab, for practice nodes, or for images that
 * it copies to hosts.
 */
export const usesLocalEngine = (config: Config): boolean =>
  hasPracticeNodes(config) ||
  config.labs.some((lab) => {
    const { engine, images, hasUserImages = false } = describedLab(lab).needs;
    return hostsOf(config, lab) === undefined
      ? engine
      : config.copiesImages && (images.length > 0 || hasUserImages);
  });
