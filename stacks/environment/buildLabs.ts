import * as pulumi from "@pulumi/pulumi";
import { type Check, checksOf, type HostAccess, type LabOutputs } from "../checks/schema.ts";
import { buildBridge } from "../labs/bridge/build.ts";
import { buildCounter } from "../labs/counter/build.ts";
import { buildEtcd } from "../labs/etcd/build.ts";
import type { LabName, LabSettings } from "../labs/index.ts";
import { buildIsolation } from "../labs/isolation/build.ts";
import { buildLinks } from "../labs/links/build.ts";
import { buildMacvlan } from "../labs/macvlan/build.ts";
import { buildNamespaces } from "../labs/namespaces/build.ts";
import { buildOverlay } from "../labs/overlay/build.ts";
import { buildPorts } from "../labs/ports/build.ts";
import { buildSwarm } from "../labs/swarm/build.ts";
import type { Config } from "../settings/config.ts";
import { publicAddresses } from "../settings/publicAddresses.ts";
import { joinParts, type Topology } from "../topology/topology.ts";
import { Lab } from "./lab.ts";
import { type Shared, share } from "./shared.ts";

type Build<L extends LabName> = (lab: Lab, settings: LabSettings[L], shared: Shared) => LabOutputs;

const BUILDS: { readonly [L in LabName]: Build<L> } = {
  ports: buildPorts,
  counter: buildCounter,
  namespaces: buildNamespaces,
  bridge: buildBridge,
  links: buildLinks,
  isolation: buildIsolation,
  overlay: buildOverlay,
  macvlan: buildMacvlan,
  swarm: buildSwarm,
  etcd: buildEtcd,
};

const build = <L extends LabName>(name: L, lab: Lab, settings: LabSettings, shared: Shared) =>
  BUILDS[name](lab, settings[name], shared);

/** The outputs of a stack. */
interface Outputs {
  readonly urls: Record<string, string>;
  readonly hosts: Record<string, pulumi.Input<HostAccess>>;
  readonly checks: Check[];
  readonly topology: Topology;
  readonly quorum?: pulumi.Input<string>;
}

/** Builds the configured labs and merges their outputs. */
export function buildLabs(config: Config): Outputs {
  for (const warning of publicAddresses(config)) pulumi.log.warn(warning);
  const shared = share(config);
  const built = config.labs.map((name) => {
    const lab = new Lab(name, name, shared);
    const outputs = build(name, lab, config.settings, shared);
    return { name, parts: lab.parts, ...outputs };
  });
  const quorum = built.map((each) => each.quorum).find((each) => each !== undefined);
  return {
    ...(quorum !== undefined && { quorum }),
    urls: Object.assign({}, ...built.map(({ urls }) => urls)),
    hosts: Object.assign({}, ...built.map(({ hosts }) => hosts)),
    topology: joinParts([{ name: config.nodes.lab, parts: shared.parts() }, ...built]),
    checks: built.flatMap(({ name, checks }) => checksOf(name, checks)).sort(byRow),
  };
}

/** Sorts by tutorial row; checks within a row keep the lab's order. */
const byRow = (a: Check, b: Check): number => a.row.localeCompare(b.row, "en", { numeric: true });
