import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../lib/pulumi/sdk.ts";
import type { ComposePlan, SwarmAccess } from "../plan/types.ts";
import { isEncrypted } from "../read/networkValues.ts";
import { throwIfComposeProblems } from "../read/readProject.ts";
import { membershipOf } from "./ask.ts";
import { encryptionProblems } from "./encryption.ts";
import { chooseManager } from "./manager.ts";
import type { ProjectContext } from "./types.ts";

/** True in the preview of an update that may install engines or create the swarm first. */
export const mayBePreparedLater = ({ args, opts }: ProjectContext): boolean =>
  pulumi.runtime.isDryRun() && (opts?.dependsOn !== undefined || args.clusterId !== undefined);

/** Finds the swarm of the hosts that share overlays. Throws a ComposeError if there is none. */
export async function findSwarm(
  context: ProjectContext,
  { networks }: ComposePlan,
): Promise<SwarmAccess | undefined> {
  const { component, args, history } = context;
  const overlays = networks.filter(({ driver }) => driver === "overlay");
  if (overlays.length === 0) return undefined;
  await valueIfKnown(args.clusterId);
  const alive = Object.entries(args.hosts ?? {}).filter(([, { gone }]) => !gone);
  const answers = alive.map(
    async ([name, host]) => [name, await membershipOf(component, host)] as const,
  );
  const members = overlays.flatMap(({ hosts }) => hosts);
  const { swarm, problems } = chooseManager(
    new Map(await Promise.all(answers)),
    members,
    history.record?.swarm,
  );
  if (!mayBePreparedLater(context)) throwIfComposeProblems(problems);
  const encrypted = overlays.filter(({ declared }) => isEncrypted(declared));
  if (encrypted.length > 0) {
    const encryption = await encryptionProblems(encrypted, alive);
    throwIfComposeProblems(encryption.problems);
    if (!mayBePreparedLater(context)) throwIfComposeProblems(encryption.unanswered);
  }
  const manager = swarm.manager || (members[0] ?? "");
  return args.clusterId === undefined ? { ...swarm, manager } : { manager };
}
