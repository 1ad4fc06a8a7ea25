import { LAB_LABEL } from "../../../components/lib/util/identity.ts";
import { accessToOwn } from "../../../stacks/settings/hosts.ts";
import type { Topology } from "../../../stacks/topology/topology.ts";
import { LabError } from "../../hosts/errors.ts";
import type { Finding } from "../../hosts/finding.ts";
import { isClusterLab } from "../../hosts/hostPorts.ts";
import { ifSeen } from "../../hosts/probeError.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { environmentOf } from "../../verify/declared/ours.ts";
import { removeLeftovers } from "../orphans/remove.ts";
import { idsOf } from "../orphans/state.ts";
import { findLeftovers, type Leftover } from "../orphans/survey.ts";
import { engineRecord } from "../state/engineIdentity.ts";
import { hostsOfSettings } from "../state/logins.ts";
import { hostsIn, type Resource } from "../state/stackExport.ts";
import { stepFor } from "./step.ts";

/**
 * Whether an orphan conflicts with a new object of the same name. A volume does not: it is reused,
 * with its data.
 */
const isInTheWay = ({ kind }: Leftover): boolean => kind === "container" || kind === "network";

/**
 * Refuses an engine that has containers or networks of the environment that its state does not
 * know, such as those that a move to another engine left there.
 */
export async function refuseUnknown(environment: string): Promise<void> {
  const found = (await findLeftovers(environment)).filter(
    (each) => each.host === undefined && isInTheWay(each),
  );
  if (found.length === 0) return;
  throw new LabError(
    `${found.length} containers and networks of ${environment} on this engine are not in its state: ` +
      `npx lab sweep ${environment} lists them, and removes them with --yes`,
  );
}

/**
 * Removes an environment's orphans, by default containers and networks. Throws a LabError if some
 * cannot be removed.
 */
export async function removeUnknown(environment: string, picks = isInTheWay): Promise<void> {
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
 * Removes the containers and networks that a provider made before it died. Its operation then
 * counts as failed, not as pending, and every later `up` fails on their names.
 */
export async function unrecordedSteps(
  environment: string,
  resources: readonly Resource[],
  topology: Topology | undefined,
): Promise<Finding[]> {
  const recorded = new Set(resources.flatMap(idsOf));
  // A first `up` that fails may leave no topology.
  const isWanted = (name: string) => topology?.nodes.some((node) => node.name === name) ?? true;
  const own = Object.fromEntries(
    hostsOfSettings(environment).map((host) => [host.name, accessToOwn(host)]),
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
        // Clusters have repairs of their own.
        .filter(({ labels }) => host === undefined || !isClusterLab(labels[LAB_LABEL] ?? ""))
        .map(({ name }) => ({ name, host }))
    );
  };
  const usesLocalEngine = Object.keys(own).length === 0 || engineRecord(resources) !== undefined;
  const looks = [
    ...(usesLocalEngine ? [unrecordedOn(undefined)] : []),
    // A host that does not answer fails the update that follows.
    ...Object.keys(hosts).map((host) => ifSeen(unrecordedOn(host))),
  ];
  const found = (await Promise.all(looks)).flatMap((each) => each ?? []);
  const names = found.map(({ name, host }) => (host === undefined ? name : `${name} on ${host}`));
  return stepFor(names, {
    id: "unrecorded",
    what: `made for this environment, but not in its state: ${names.join(", ")}`,
    fix: "removes them, so that Pulumi can create them; volumes are kept",
    repair: () =>
      removeUnknown(
        environment,
        (each) =>
          isInTheWay(each) &&
          found.some(({ name, host }) => name === each.name && host === each.host),
      ),
  });
}
