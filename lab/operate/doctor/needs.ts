import type { ServiceName } from "../../../stacks/environment/images.ts";
import { describedLab, type LabName } from "../../../stacks/labs/index.ts";
import { hasPracticeNodes, hostsOf } from "../../../stacks/settings/placement.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";

export const needsOf = (lab: LabName) => describedLab(lab).needs;

/** True if at least one of the labs needs a Docker engine. */
export const needEngine = (labs: readonly LabName[]): boolean =>
  labs.some((lab) => needsOf(lab).engine);

/**
 * Returns the labs that run on the workstation. Labs on practice nodes are included, because the
 * practice nodes run on the workstation and depend on its kernel.
 */
export const labsOnWorkstation = (config: Config): LabName[] =>
  config.labs.filter((lab) => config.hosts.length === 0 || hostsOf(config, lab) === undefined);

/**
 * Returns the labs on the workstation for which the current user's privileges matter. A lab that
 * needs root but runs on a practice node is left out, because scripts on a practice node run as
 * root.
 */
export const labsRunAsCurrentUser = (config: Config): LabName[] =>
  labsOnWorkstation(config).filter(
    (lab) => needsOf(lab).root === undefined || hostsOf(config, lab) === undefined,
  );

/** Returns the images that a lab needs on the workstation, including its practice nodes' images. */
export const imagesOf = (config: Config, lab: LabName): ServiceName[] => {
  const onNode = config.hosts.length === 0 && hostsOf(config, lab) !== undefined;
  const ofNodes = onVms(config) ? (["node", "vm"] as const) : ([config.nodes.image] as const);
  return [...needsOf(lab).images, ...(onNode ? ofNodes : [])];
};

/** True if the environment has practice nodes, and they are virtual machines. */
export const onVms = (config: Config): boolean =>
  hasPracticeNodes(config) && config.nodes.kind === "vm";

/** True if the environment has practice nodes, and they are containers. */
export const onContainers = (config: Config): boolean => hasPracticeNodes(config) && !onVms(config);

export const modulesOf = (labs: readonly LabName[]): string[] => [
  ...new Set(labs.flatMap((lab) => needsOf(lab).modules)),
];
