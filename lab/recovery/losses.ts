import { lostData } from "../../components/container/index.ts";
import {
  abridged,
  counted,
  EtcdMemberRecord,
  EtcdQuorumRecord,
  EtcdRosterRecord,
  type Finding,
  nameIn,
  quoteIfNeeded,
  type StoredResource,
} from "../../components/internal/index.ts";
import { LabError } from "../hosts/errors.ts";
import type { LostHost } from "./lostHosts.ts";
import { stepFor } from "./step.ts";

// Says what the loss of a machine means. All resources here are in plain text.

/** Returns what the user must do before `up`, for each etcd cluster that has lost its quorum. */
export function etcdAdvice(kept: readonly StoredResource[]): string[] {
  const members = EtcdMemberRecord.readAll(kept);
  return kept.flatMap((quorum) => {
    const { members: listed = [], token } = EtcdQuorumRecord.read(quorum) ?? {};
    const survivors = listed.filter((name) =>
      members.some((each) => each.memberName === name && each.token === token),
    );
    if (listed.length === 0 || 2 * survivors.length > listed.length) return [];
    const cluster = `EtcdCluster "${nameIn(quorum.parent ?? "")}"`;
    const [survivor] = survivors;
    if (survivor === undefined)
      return `${cluster} has lost all members, and with them its keys. pulumi up will fail, and say how to start anew`;
    const advice = `${cluster} has lost its quorum. To keep its keys, give it continueFrom: "${survivor}" for one pulumi up`;
    const rosters = EtcdRosterRecord.readAll(kept.filter(({ parent }) => parent === quorum.parent));
    const wasAsked = rosters.some(({ text }) => text.split("\n").includes(`asked ${survivor}`));
    return wasAsked
      ? `${advice}. That argument is left from an earlier loss, so first run an up without it, which will fail`
      : advice;
  });
}

export function dataAdvice(forgotten: readonly StoredResource[]): string[] {
  if (lostData(forgotten).length === 0) return [];
  return [
    "pulumi up starts the lost volumes and folders empty. Keep visitors out until you have restored a backup",
  ];
}

/** Pulumi's own `state delete` refuses a protected resource too. */
export function refuseProtected(stack: string, forgotten: readonly StoredResource[]): void {
  const guarded = forgotten.filter(({ protect }) => protect).map(({ urn }) => urn);
  if (guarded.length === 0) return;
  const command = ["pulumi", "state", "unprotect", "--yes", "--stack", stack, ...new Set(guarded)];
  throw new LabError(
    `the host's resources have the option protect: ${abridged(guarded.map(nameIn))}. ` +
      `To forget them, first run:\n${command.map(quoteIfNeeded).join(" ")}`,
  );
}

export function lossSteps(
  lost: readonly LostHost[],
  forgotten: readonly StoredResource[],
  repair: Finding["repair"],
): Finding[] {
  const data = lostData(forgotten);
  const findings = lost.map(({ host, verdict }) =>
    verdict.kind === "lost"
      ? `${host} is lost: ${verdict.reason}`
      : `${host} does not answer as recorded, but may be alive: ${verdict.reason}`,
  );
  return stepFor(forgotten, {
    id: "host-lost",
    what: findings.join("; "),
    caution: data.length > 0 ? `lost with the machine: ${data.join(", ")}` : undefined,
    fix: `forgets its ${counted(forgotten.length, "resource")}, and keeps those of the other hosts`,
    repair,
  });
}
