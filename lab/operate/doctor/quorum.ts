import type { HostAccess } from "../../../stacks/settings/access.ts";
import { readFacts, shellScript } from "../../hosts/facts.ts";
import { type Finding, problem } from "../../hosts/finding.ts";
import type { Resource } from "../state/stackExport.ts";
import { enter, type SshRefusal } from "./access.ts";

const ASK = new URL("../../hosts/etcd/ask.sh", import.meta.url);

/**
 * A host's part in the etcd cluster: its member has a quorum, has data and no quorum, or has no
 * data; or the login fails.
 */
export type MemberState = "quorum" | "data" | "empty" | "unknown" | SshRefusal;

/** By the name of the member. */
export type MemberStates = ReadonlyMap<string, MemberState>;

/**
 * False after a first `up` that failed before the quorum. The next `up` completes such a cluster,
 * so there is nothing to recover.
 */
export const hasHadQuorum = (state: readonly Pick<Resource, "urn">[]): boolean =>
  state.some(({ urn }) => /:EtcdCluster\$.*:Command::etcd-quorum(@|$)/.test(urn));

/**
 * Asks the hosts of members, and not their engines, which hang while their cluster store has no
 * quorum.
 */
export const memberStatesOf = async (
  hosts: readonly (readonly [name: string, access: HostAccess])[],
): Promise<MemberStates> =>
  new Map(
    await Promise.all(
      hosts.map(async ([name, access]) => [name, await memberStateOf(name, access)] as const),
    ),
  );

export const having = (memberStates: MemberStates, wanted: MemberState): string[] =>
  [...memberStates].flatMap(([name, memberState]) => (memberState === wanted ? name : []));

async function memberStateOf(name: string, access: HostAccess): Promise<MemberState> {
  const script = shellScript([{ script: ASK, variables: { NAME: name }, call: "standing" }]);
  const entered = await enter(access, script);
  if ("refused" in entered) return entered;
  const said = readFacts(entered.printed).get("standing");
  return said === "quorum" || said === "data" || said === "empty" ? said : "unknown";
}

/**
 * The problem of a cluster without a quorum, from the standings of its hosts; undefined if it has
 * one, or no host can tell.
 */
export function judgeQuorum(environment: string, memberStates: MemberStates): Finding | undefined {
  const [survivor] = having(memberStates, "data");
  if (having(memberStates, "quorum").length > 0 || survivor === undefined) return undefined;
  const reasons = [...memberStates].flatMap(([name, memberState]) => {
    if (typeof memberState === "string")
      return memberState === "empty" ? `${name} has no data` : [];
    return `${name} ${memberState.isOff ? "is off" : "cannot be reached over SSH"}`;
  });
  const continuing = `npx lab recover ${environment} --from ${survivor}`;
  if (reasons.length === 0) {
    const fix = `fix any other problem first; then npm start -- ${environment} starts the members, or shows the cause from etcd's log`;
    return problem("etcd-quorum", "etcd has no quorum", fix);
  }
  return problem("etcd-quorum", `etcd has no quorum: ${reasons.join(", ")}`, {
    why: "most members must run with their data; until then engines with a cluster store hang",
    fix:
      having(memberStates, "empty").length > 0
        ? `${continuing}; or from a backup: npx lab restore ${environment}`
        : `start the other hosts; if their data is lost for good: ${continuing}`,
  });
}
