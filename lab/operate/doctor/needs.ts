import type { ServiceName } from "../../../stacks/environment/images.ts";
import { describedLab, type LabName, type LabSettings } from "../../../stacks/labs/index.ts";
import { hasPracticeNodes, hostsOf } from "../../../stacks/settings/placement.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";

export const needsOf = (lab: LabName) => describedLab(lab).needs;

/** Whether one of the labs needs a Docker engine. */
export const needEngine = (labs: readonly LabName[]): boolean =>
  labs.some((lab) => needsOf(lab).engine);

/** The labs that are on this host: on practice nodes a lab has this host's kernel. */
export const labsHere = (config: Config): LabName[] =>
  config.labs.filter((lab) => config.hosts.length === 0 || hostsOf(config, lab) === undefined);

/**
 * Those of them whose scripts run as the user of this command: on a practice node they run as root.
 */
export const labsOfUser = (config: Config): LabName[] =>
  labsHere(config).filter(
    (lab) => needsOf(lab).root === undefined || hostsOf(config, lab) === undefined,
  );

/** The images of a lab that is on this host, including those of its practice nodes. */
export const imagesOf = (config: Config, lab: LabName): ServiceName[] => {
  const onNode = config.hosts.length === 0 && hostsOf(config, lab) !== undefined;
  const ofNodes = onVms(config) ? (["node", "vm"] as const) : ([config.nodes.image] as const);
  return [...needsOf(lab).images, ...(onNode ? ofNodes : [])];
};

/** Whether labs are on practice nodes that are virtual machines. */
export const onVms = (config: Config): boolean =>
  hasPracticeNodes(config) && config.nodes.kind === "vm";

/** Whether labs are on practice nodes that are containers. */
export const onContainers = (config: Config): boolean => hasPracticeNodes(config) && !onVms(config);

export const modulesOf = (labs: readonly LabName[]): string[] => [
  ...new Set(labs.flatMap((lab) => needsOf(lab).modules)),
];

/** The settings of the environment's etcd cluster; undefined without one. */
export function clusterSettings({ labs, settings }: Config): LabSettings["etcd"] | undefined {
  const lab = (["etcd", "overlay"] as const).find((each) => labs.includes(each));
  return lab && settings[lab];
}
