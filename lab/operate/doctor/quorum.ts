import {
  type Finding,
  isStepOf,
  problem,
  readFacts,
  type StoredResource,
  shellScript,
  stepNameOf,
} from "../../../components/internal/index.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { type Standing, standingFacts, standingIn } from "../../hosts/etcd.ts";
import { runOrDiagnoseSsh, type SshRefusal } from "./access.ts";

/**
 * The state of a host's etcd member. If the probe could not be run over SSH, the value is the
 * diagnosis of the SSH failure.
 */
export type MemberState = Standing | SshRefusal;

/** The state of each etcd member, by the name of the member's host. */
export type MemberStates = ReadonlyMap<string, MemberState>;

interface AskedMember {
  readonly name: string;
  /** The name of the member's host. */
  readonly on: string;
  readonly access: HostAccess;
}

/**
 * True if the Pulumi state records that the etcd cluster once reached a quorum. If the first `up`
 * failed before that point, the next `up` completes the cluster, and there is nothing to recover.
 */
export const hasHadQuorum = (state: readonly Pick<StoredResource, "urn">[]): boolean =>
  state.some((each) => isStepOf("EtcdCluster", each) && stepNameOf(each) === "etcd-quorum");

/**
 * Reads the state of the etcd member on each host. The probe avoids the Docker engines, because an
 * engine hangs while its cluster store has no quorum.
 */
export const memberStatesOf = async (members: readonly AskedMember[]): Promise<MemberStates> =>
  new Map(
    await Promise.all(
      members.map(async (member) => [member.on, await memberStateOf(member)] as const),
    ),
  );

export const membersInState = (memberStates: MemberStates, wanted: MemberState): string[] =>
  [...memberStates].filter(([, memberState]) => memberState === wanted).map(([name]) => name);

async function memberStateOf({ name, access }: AskedMember): Promise<MemberState> {
  const entered = await runOrDiagnoseSsh(access, shellScript([standingFacts(name)]));
  return "refused" in entered ? entered : standingIn(readFacts(entered.printed));
}

/**
 * Returns a problem if the etcd cluster has lost its quorum. Returns undefined if any member has a
 * quorum or may have a quorum, or if no reachable member has data.
 */
export function judgeQuorum(environment: string, memberStates: MemberStates): Finding | undefined {
  const [survivor] = membersInState(memberStates, "data");
  if (membersInState(memberStates, "quorum").length > 0 || survivor === undefined) return undefined;
  if (membersInState(memberStates, "unknown").length > 0) return undefined;
  const reasons: string[] = [];
  for (const [name, memberState] of memberStates) {
    if (memberState === "empty") reasons.push(`${name} has no data`);
    else if (typeof memberState !== "string")
      reasons.push(`${name} ${memberState.isOff ? "is off" : "cannot be reached over SSH"}`);
  }
  const recoverCommand = `npx lab recover ${environment} --from ${survivor}`;
  if (reasons.length === 0) {
    const fix =
      `fix any other problem first; then npm start -- ${environment} starts the members, ` +
      `or shows the cause from etcd's log`;
    return problem("etcd-quorum", "etcd has no quorum", fix);
  }
  return problem("etcd-quorum", `etcd has no quorum: ${reasons.join(", ")}`, {
    why: "most members must run with their data; until then engines with a cluster store hang",
    fix:
      membersInState(memberStates, "empty").length > 0
        ? `${recoverCommand}; or from a backup: npx lab restore ${environment}`
        : `start the other hosts; if their data is lost for good: ${recoverCommand}`,
  });
}
