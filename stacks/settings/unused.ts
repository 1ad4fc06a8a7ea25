import { CLUSTER_SETTINGS } from "../labs/etcd/description.ts";
import { LAB_NAMES, type LabName } from "../labs/index.ts";
import type { StackConfig } from "./displaced.ts";
import { ETCD_LABS, etcdLabOf, hasEtcdTls } from "./etcdCluster.ts";
import { hasPracticeNodes } from "./placement.ts";

/** The settings of the labs `overlay` and `swarm` that only shape practice nodes. */
const NODE_SETTINGS = ["subnet", "nodes", "practiceNodes", "debian", "slowness"];
const CLUSTER_LABS: readonly LabName[] = ETCD_LABS;
const NODE_LABS: readonly LabName[] = ["overlay", "swarm"];

/** Returns a warning for each setting that the user has set, and that changes nothing. */
export const unusedSettings = (config: StackConfig): string[] =>
  LAB_NAMES.filter((lab) => config.given.includes(lab)).flatMap((lab) => unusedIn(config, lab));

function unusedIn(config: StackConfig, lab: LabName): string[] {
  if (!config.labs.includes(lab) && !hasBuiltRival(config, lab) && !shapesNodes(config, lab))
    return [
      `dockernet:${lab} has no effect, because ${notBuilt(lab)}; add the lab, or remove the setting`,
    ];
  const paths = config.given.filter((path) => path.startsWith(`${lab}.`));
  return paths.flatMap((path) => {
    const reason = whyUnused(config, lab, path.slice(lab.length + 1));
    return reason ? `dockernet:${path} has no effect, because ${reason}` : [];
  });
}

/** True if the environment has a lab that cannot be combined with `lab`. */
const hasBuiltRival = ({ labs }: StackConfig, lab: LabName): boolean =>
  [CLUSTER_LABS, NODE_LABS].some(
    (rivals) => rivals.includes(lab) && rivals.some((rival) => labs.includes(rival)),
  );

/** Practice nodes take their settings from the lab `overlay` even if that lab is not built. */
const shapesNodes = (config: StackConfig, lab: LabName): boolean =>
  hasPracticeNodes(config) && config.nodes.lab === lab;

const notBuilt = (lab: LabName): string => `${lab} is not in dockernet:labs`;

function whyUnused(config: StackConfig, lab: LabName, key: string): string | undefined {
  if (NODE_LABS.includes(lab) && NODE_SETTINGS.includes(key)) {
    if (shapesNodes(config, lab)) return undefined;
    return hasPracticeNodes(config)
      ? `the practice nodes take their settings from dockernet:${config.nodes.lab}`
      : "the environment has no practice nodes; remove the setting";
  }
  const clusterLab = etcdLabOf(config.labs);
  if (clusterLab && CLUSTER_LABS.includes(lab) && key in CLUSTER_SETTINGS) {
    if (lab !== clusterLab) return `${notBuilt(lab)}; move the setting to dockernet:${clusterLab}`;
    if (key === "certificates" && !hasEtcdTls(config))
      return "etcd runs without TLS; remove the setting";
  }
  return config.labs.includes(lab) ? undefined : `${notBuilt(lab)}; remove the setting`;
}
