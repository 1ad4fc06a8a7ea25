import { clientsProblem } from "../../components/etcd/index.ts";
import type { LabName, LabSettings } from "../labs/index.ts";
import type { Labs } from "./placement.ts";
import type { Config } from "./resolved.ts";

/** The labs that create an etcd cluster. An environment has at most one of these labs. */
export const ETCD_LABS = ["etcd", "overlay"] as const;

export const etcdLabOf = (labs: readonly LabName[]): (typeof ETCD_LABS)[number] | undefined =>
  ETCD_LABS.find((lab) => labs.includes(lab));

/** Returns the settings of the environment's etcd cluster, or undefined if no lab runs etcd. */
export function clusterSettings({ labs, settings }: Labs): LabSettings["etcd"] | undefined {
  const lab = etcdLabOf(labs);
  return lab && settings[lab];
}

/**
 * True if the environment has an etcd cluster with TLS. By default etcd uses TLS on the user's
 * hosts, and no TLS on practice nodes, as in the tutorial.
 */
export function hasEtcdTls(config: Labs & Pick<Config, "hosts">): boolean {
  const cluster = clusterSettings(config);
  return cluster !== undefined && (cluster.tls ?? config.hosts.length > 0);
}

/** Returns an error message (`SETTING: message`) if the cluster cannot have its `clients`. */
export function etcdClientsProblems(config: Labs & Pick<Config, "hosts">): string[] {
  const problem = clientsProblem(clusterSettings(config)?.clients ?? [], hasEtcdTls(config));
  return problem ? [`${etcdLabOf(config.labs)}.clients: ${problem}`] : [];
}
