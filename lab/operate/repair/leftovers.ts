import { isClusterLab } from "../../../components/host/index.ts";
import {
  type Finding,
  LAB_LABEL,
  type StoredResource,
} from "../../../components/internal/index.ts";
import { accessToOwnHost } from "../../../stacks/settings/hosts.ts";
import type { Topology } from "../../../stacks/topology/topology.ts";
import { LabError } from "../../hosts/errors.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { stepFor } from "../../recovery/step.ts";
import { environmentOf } from "../../verify/declared/ours.ts";
import { removeLeftovers } from "../orphans/remove.ts";
import { idsOf } from "../orphans/state.ts";
import { findLeftovers, type Leftover } from "../orphans/survey.ts";
import { engineRecord } from "../state/engineIdentity.ts";
import { hostsOfSettings } from "../state/logins.ts";
import { hostsIn } from "../state/stackExport.ts";

/**
 * True if an orphaned object would keep Pulumi from creating an object of the same name. An
 * orphaned volume does not conflict, because Docker reuses the volume with its data.
 */
const causesNameConflict = ({ kind }: Leftover): boolean =>
  kind === "container" || kind === "network";

/**
 * Throws if the local engine has containers or networks of the environment that are not recorded in
 * the Pulumi state. An earlier move to another engine leaves such objects behind.
 */
export async function refuseUnknown(environment: string): Promise<void> {
  const found = (await findLeftovers(environment)).filter(
    (each) => each.host === undefined && causesNameConflict(each),
  );
  if (found.length === 0) return;
  throw new LabError(
    `${found.length} containers and networks of ${environment} on this engine ` +
      "are not in its state: " +
      `npx lab sweep ${environment} lists them, and removes them with --yes`,
  );
}

/**
 * Removes the environment's orphaned objects that pass the filter `picks`, by default the
 * containers and networks. Throws a LabError if an object cannot be removed.
 */
export async function removeUnknown(
  environment: string,
  picks = causesNameConflict,
): Promise<void> {
  const leftovers = await findLeftovers(environment);
  const removals = await removeLeftovers(
    leftovers.filter(picks),
    ({ leftover: { kind, name, host }, outcome }) =>
      console.log(
        `${outcome}: ${kind} ${name}${host ? ` on ${host}` : ""}, which the state does not know`,
      ),
  );
  const failed = removals
    .filter(({ outcome }) => outcome === "stays" || outcome === "failed")
    .map(({ leftover: { kind, name }, reason }) => `${kind} ${name}: ${reason}`);
  if (failed.length > 0) throw new LabError(`orphans could not be removed: ${failed.join("; ")}`);
}

/**
 * Returns a step that removes containers and networks that a provider created just before it
 * crashed. Pulumi treats such a creation as failed rather than pending and never records the
 * object, so every later `pulumi up` fails with a name conflict.
 */
export async function unrecordedSteps(
  environment: string,
  resources: readonly StoredResource[],
  topology: Topology | undefined,
): Promise<Finding[]> {
  const recorded = new Set(resources.flatMap(idsOf));
  // If the first `pulumi up` failed, the stack outputs may lack the topology, which lists the
  // declared containers and networks. Then assume that the Pulumi program needs the name of every
  // object found.
  const isWanted = (name: string) => topology?.nodes.some((node) => node.name === name) ?? true;
  const own = Object.fromEntries(
    hostsOfSettings(environment).map((host) => [host.name, accessToOwnHost(host)]),
  );
  const hosts = { ...hostsIn(resources), ...own };
  const sessions = hostSessions(hosts);
  const unrecordedOn = async (host: string | undefined) => {
    const { containers, networks } = sessions(host);
    return (
      [...(await containers()).values(), ...(await networks()).values()]
        .filter(
          (each) =>
            environmentOf(each) === environment && !recorded.has(each.id) && isWanted(each.name),
        )
        // Leave the containers and networks of the overlay and swarm labs on remote hosts alone,
        // because other repair steps handle those labs.
        .filter(({ labels }) => host === undefined || !isClusterLab(labels[LAB_LABEL] ?? ""))
        .map(({ name }) => ({ name, host }))
    );
  };
  const usesLocalEngine = Object.keys(own).length === 0 || engineRecord(resources) !== undefined;
  const perEngine = [
    ...(usesLocalEngine ? [unrecordedOn(undefined)] : []),
    // Skip a host that does not respond. The update later in the plan fails on that host and
    // reports it.
    ...Object.keys(hosts).map((host) => ignoreProbeError(unrecordedOn(host))),
  ];
  const found = (await Promise.all(perEngine)).flatMap((each) => each ?? []);
  const names = found.map(({ name, host }) => (host === undefined ? name : `${name} on ${host}`));
  return stepFor(names, {
    id: "unrecorded",
    what: `created for this environment, but not in its state: ${names.join(", ")}`,
    fix: "removes these objects, so that Pulumi can create them; volumes are kept",
    repair: () =>
      removeUnknown(
        environment,
        (each) =>
          causesNameConflict(each) &&
          found.some(({ name, host }) => name === each.name && host === each.host),
      ),
  });
}
