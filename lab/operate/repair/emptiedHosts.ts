import { type Finding, inPlain } from "../../../components/internal/index.ts";
import {
  type AskOwnHost,
  type DiskLoss,
  findDiskLoss,
} from "../../../stacks/settings/emptiedHosts.ts";
import { accessToOwnHost } from "../../../stacks/settings/hosts.ts";
import { LabError } from "../../hosts/errors.ts";
import { runWithin } from "../../hosts/overSsh.ts";
import { copyStep } from "../../recovery/copy.ts";
import { lossSteps } from "../../recovery/losses.ts";
import { planLosses } from "../../recovery/plan.ts";
import { exportState, importState } from "../../recovery/stack.ts";
import { step } from "../../recovery/step.ts";
import { hostsOfSettings } from "../state/logins.ts";
import { pulumi } from "../state/pulumi.ts";

const QUESTION_MS = 30_000;

const ask: AskOwnHost = (host, script) =>
  runWithin(accessToOwnHost(host), script, QUESTION_MS).catch((error: Error) => error);

export interface DiskLossPlan {
  readonly loss: DiskLoss;
  /** After these steps, an update sets the emptied hosts up as new hosts. */
  readonly steps: readonly Finding[];
}

/** Returns undefined unless one of the user's hosts has come back with an empty disk. */
export async function planDiskLoss(environment: string): Promise<DiskLossPlan | undefined> {
  const hosts = hostsOfSettings(environment);
  if (hosts.length === 0) return undefined;
  const exported = await exportState(environment);
  const resources = exported.deployment?.resources ?? [];
  const loss = await findDiskLoss(environment, hosts, resources.map(inPlain), ask);
  if (!loss) return undefined;

  const verdict = { kind: "lost", reason: "the host has none of its objects" } as const;
  const lost = loss.hosts.map(({ name, machines }) => ({ host: name, machines, verdict }));
  const { forgotten, kept, swarms } = await planLosses(environment, resources, async () => lost);
  const forget = () => importState(environment, exported, kept);
  const steps = [copyStep(environment), ...swarms.steps, ...lossSteps(lost, forgotten, forget)];
  return { loss, steps };
}

/** An update never starts an etcd cluster anew unless the cluster's token is replaced. */
export const newClusterStep = (environment: string): Finding =>
  step({
    id: "etcd-anew",
    what: "etcd has lost all members",
    fix: `starts an empty cluster, into which npx lab restore ${environment} brings a backup's keys`,
    repair: async () => {
      const code = await pulumi(environment, ["up", "--replace", "**::etcd-creation"]);
      if (code === 0) return;
      throw new LabError(
        `pulumi up failed; fix its errors above, then run npm start -- ${environment}`,
      );
    },
  });
