import * as pulumi from "@pulumi/pulumi";
import { keepContainers } from "../../container/declare/context.ts";
import { engineOf } from "../../host/engine/engine.ts";
import { sshDestinationsOf } from "../../host/engine/engineShell.ts";
import { isLab, labRecoverCommand, recoverCommand } from "../../internal/pulumi/commandLines.ts";
import { logInfo, logWarning } from "../../internal/pulumi/log.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { probeRunState, reportUnknown } from "../../internal/pulumi/probing.ts";
import type { EngineShell } from "../../internal/shell/providerShell.ts";
import { causeOf } from "../../internal/util/userError.ts";
import type { ConnectedPlan, ProjectContext } from "../connect/types.ts";
import type { PlannedSite } from "../plan/types.ts";
import { ComposeError } from "../read/command.ts";
import { throwIfComposeProblems } from "../read/readProject.ts";
import { renamedStackProblems } from "./renamedStack.ts";
import { onSite, reviewPlan } from "./review.ts";
import { declareStores } from "./stores.ts";
import { surveySite } from "./survey.ts";
import type { Survey } from "./types.ts";

/**
 * Reviews a Compose project's plan, and logs what the user should know about the update. Returns
 * what the engines have. Throws a ComposeError if the update must not go ahead.
 */
export async function preflight(
  context: ProjectContext,
  connected: ConnectedPlan,
): Promise<ReadonlyMap<PlannedSite, Survey>> {
  const { component, name, history } = context;
  const { plan, connectionTo, early } = connected;
  const owner = stackOwner();
  // A lab refuses every rename of its stack.
  if (!isLab())
    throwIfComposeProblems(renamedStackProblems(plan, history, { owner, resource: name }));

  const surveys = new Map<PlannedSite, Survey>();
  const shells: EngineShell[] = [];
  const survey = async (site: PlannedSite): Promise<void> => {
    const { options, ssh } = connectionTo(site.host);
    const engine = await engineOf(component, options.provider);
    if (!engine) return;
    shells.push(engine.shell);
    try {
      const { changes } = probeRunState();
      const found =
        (await early?.surveyOf(site, engine)) ??
        (await surveySite({ plan, site, history }, engine, ssh?.sudo));
      keepContainers(engine, found.containers, changes);
      surveys.set(site, found);
    } catch (error) {
      const cause = causeOf(error);
      const reason = onSite(site, `cannot check the engine and the mounted paths: ${cause}`);
      if (!pulumi.runtime.isDryRun()) throw new ComposeError(reason);
      // An unreachable engine does not fail a preview, because the update may start the engine's
      // host first.
      await reportUnknown(reason, component);
    }
  };
  await Promise.all(plan.sites.map(survey));

  const ownStack = {
    name: owner,
    recovery: recoveryAdvice(shells, plan.project.model.name),
  };
  const { problems, warnings, notes } = reviewPlan(plan, history, surveys, ownStack);
  if (problems.length === 0) await declareStores(context, connected, surveys);
  for (const note of notes) await logInfo(note, component);
  for (const warning of warnings) await logWarning(warning, component);
  throwIfComposeProblems(problems.map(({ message }) => message));
  return surveys;
}

function recoveryAdvice(shells: readonly EngineShell[], project: string): string[] {
  if (isLab()) return [`Then run: ${labRecoverCommand()}`];
  const destinations = shells.some(({ isSecret }) => isSecret)
    ? ["HOST"]
    : sshDestinationsOf(shells);
  const hosts = destinations.sort().flatMap((each) => ["--host", each]);
  return [
    `If a run was killed, run: ${recoverCommand()}`,
    `If the state is lost, run: ${recoverCommand("--unrecorded", "--project-name", project, ...hosts)}`,
  ];
}
