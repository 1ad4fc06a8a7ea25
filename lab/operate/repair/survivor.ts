import { failureTolerance } from "../../../components/etcd/index.ts";
import type { Finding } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { hostNamed } from "../../hosts/sshSessions.ts";
import { step } from "../../recovery/step.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";
import { memberNamed } from "../../verify/findings/host.ts";
import { judgeQuorum, memberStatesOf, membersInState } from "../doctor/quorum.ts";
import { goneHosts, hostsOfSettings } from "../state/logins.ts";
import { upBeforeRefresh } from "../state/up.ts";
import { backUpBeforeRepair, divergence, memberSessions } from "./members.ts";

const askMembers = (environment: string, outputs: Outputs) =>
  memberStatesOf(
    memberSessions(environment, outputs).map(({ name, on }) => ({
      name,
      on,
      access: hostNamed(outputs.hosts, on),
    })),
  );

/**
 * Returns a finding if etcd has lost its quorum in a way that `pulumi up` cannot repair: too many
 * members have no data, or run on the user's own hosts and are unreachable over SSH.
 */
export async function quorumLossNeedingUser(
  environment: string,
  outputs: Outputs,
): Promise<Finding | undefined> {
  const memberStates = await askMembers(environment, outputs);
  const own = [...hostsOfSettings(environment).map(({ name }) => name), ...goneHosts(environment)];
  const silent = own.filter((name) => typeof memberStates.get(name) === "object");
  const lost = membersInState(memberStates, "empty").length + silent.length;
  return lost > failureTolerance(memberStates.size)
    ? judgeQuorum(environment, memberStates)
    : undefined;
}

/**
 * Returns steps that back up an etcd member and restart the cluster from that member's data. `from`
 * names the member or its host. Throws a LabError if the members are or may be one healthy cluster,
 * or if the member has no data.
 */
export async function survivorSteps(
  environment: string,
  outputs: Outputs,
  from: string,
): Promise<Finding[]> {
  const memberStates = await askMembers(environment, outputs);
  if (memberStates.size === 0) throw new LabError(`environment ${environment} has no etcd cluster`);
  const withQuorum = membersInState(memberStates, "quorum");
  const withoutQuorum = membersInState(memberStates, "data");
  // A member that has data and no quorum may be on the other side of a split.
  const isOneCluster =
    withQuorum.length > 0 &&
    withoutQuorum.length === 0 &&
    !(await divergence(environment, memberSessions(environment, outputs)));
  if (isOneCluster)
    throw new LabError(
      `etcd has a quorum, so its other members can join it: npm start -- ${environment}`,
    );
  const unread = membersInState(memberStates, "unknown");
  if (unread.length > 0)
    throw new LabError(
      `--from: cannot tell whether etcd on ${unread.join(", ")} has a quorum, so nothing was changed; ` +
        `npx lab explain ${environment} 9.3 says why`,
    );
  const kept = [...withQuorum, ...withoutQuorum];
  const member = memberNamed(memberSessions(environment, outputs), from);
  if (!member || !kept.includes(member.on)) {
    const choice = kept.length > 0 ? `one of ${kept.join(", ")}` : "but no such member responds";
    throw new LabError(
      `--from: expected a member that has its data, ${choice}; got ${JSON.stringify(from)}`,
    );
  }
  const survivor = member.name;
  return [
    step({
      id: "etcd-backup",
      what: withQuorum.length > 0 ? "etcd's members do not agree" : "etcd has no quorum",
      fix: `takes a backup from ${survivor}`,
      repair: () => backUpBeforeRepair(environment, outputs, survivor),
    }),
    step({
      id: "etcd-survivor",
      what: `writes that never reached ${survivor} will be lost`,
      fix: `the cluster goes on with the data of ${survivor}; members with other data keep a copy, and join anew`,
      repair: async () => {
        const code = await upBeforeRefresh(environment, { DOCKERNET_CONTINUE_FROM: survivor });
        if (code === 0) return;
        throw new LabError(
          `pulumi up failed; fix its errors above, then run npm start -- ${environment}`,
        );
      },
    }),
  ];
}
