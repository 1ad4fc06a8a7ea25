import { awaitsItsVm } from "../../host/access/vm.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { ComposePlan, SwarmAccess } from "../plan/types.ts";
import { isEncrypted } from "../read/networkValues.ts";
import { throwIfComposeProblems } from "../read/readProject.ts";
import { membershipOf } from "./ask.ts";
import { encryptionProblems } from "./encryption.ts";
import { chooseManager } from "./manager.ts";
import { sshHostNamed } from "./names.ts";
import { reportHostProblems } from "./preview.ts";
import type { EarlyAnswers, ProjectContext } from "./types.ts";

/** Finds the swarm of the hosts that share overlays. Throws a ComposeError if there is none. */
export async function findSwarm(
  context: ProjectContext,
  { networks }: ComposePlan,
  absentHosts: readonly string[],
  early: EarlyAnswers,
): Promise<SwarmAccess | undefined> {
  const { component, args, history } = context;
  const overlays = networks.filter(({ driver }) => driver === "overlay");
  if (overlays.length === 0) return undefined;
  await valueIfKnown(args.clusterId);
  const alive = Object.entries(args.hosts ?? {}).filter(([name]) => !absentHosts.includes(name));
  const answers = alive.map(async ([name, host]) => {
    const answer = (await early.membershipOf(name)) ?? (await membershipOf(component, host));
    return [name, answer] as const;
  });
  const members = overlays.flatMap(({ hosts }) => hosts);
  const { swarm, problems } = chooseManager(
    new Map(await Promise.all(answers)),
    members,
    history.record?.swarm,
  );
  await reportHostProblems(context, problems);
  const encrypted = overlays.filter(({ declared }) => isEncrypted(declared));
  if (encrypted.length > 0) {
    const encryption = await encryptionProblems(encrypted, alive);
    throwIfComposeProblems(encryption.problems);
    // A host without an engine cannot answer, and has just been reported.
    if (problems.length === 0)
      await reportHostProblems(
        context,
        encryption.unanswered.map((message) => ({ kind: "no answer", message })),
      );
  }
  const manager = swarm.manager || (members[0] ?? "");
  // A new manager may have a new swarm, so the recorded id must not pass for the next id.
  const isIdKnown =
    args.clusterId === undefined && !(await awaitsItsVm(sshHostNamed(args, manager)));
  return isIdKnown ? { ...swarm, manager } : { manager };
}
