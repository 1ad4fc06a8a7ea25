import * as pulumi from "@pulumi/pulumi";
import { ifLostAdvice } from "../../host/access/refusals.ts";
import { leaveEngineOut } from "../../host/engine/engine.ts";
import { isLab, upCommand } from "../../internal/pulumi/commandLines.ts";
import { failUnlessSkipped } from "../../internal/pulumi/failingStep.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { ComposePlan } from "../plan/types.ts";
import { ComposeError } from "../read/command.ts";
import { type AskedHost, judgeAbsences } from "./absences.ts";
import { sessionOnHost } from "./ask.ts";
import { containersByMachine } from "./formerMachines.ts";
import { mayHostsBeStartedFirst } from "./preview.ts";
import { targetsOn } from "./targets.ts";
import type { ConnectedPlan, ProjectContext } from "./types.ts";

// A program cannot read `--target`. So a step fails the update for a host that does not answer, and
// if Pulumi skips that step, the user has chosen to go on without that host.

/** Returns the hosts that do not answer, and that this update leaves out. */
export async function leaveOutAbsentHosts(
  context: ProjectContext,
  { plan, connectionTo }: ConnectedPlan,
): Promise<string[]> {
  if (isLab() || (pulumi.runtime.isDryRun() && mayHostsBeStartedFirst(context))) return [];
  const { component, name, args, history } = context;
  const { absent, lines } = judgeAbsences(await askUsedHosts(context, plan));
  if (absent.length === 0) return [];
  const present = plan.sites.map(({ host = "" }) => host).filter((host) => !absent.includes(host));

  const manager = history.record?.swarm?.manager;
  const lacksManager = manager !== undefined && absent.includes(manager);
  if (lacksManager && present.length > 0)
    lines.push("No host can be updated without the manager of the overlays");
  if (lacksManager || present.length === 0) throw new ComposeError(forTerminal(lines.join("\n")));

  const patterns = targetsOn(name, present, { plan, history, copiesImages: args.copyImages });
  const targets = patterns.flatMap((each) => ["--target", each]);
  lines.push(`To update only ${present.join(", ")}, run: ${upCommand(...targets)}`);
  await failUnlessSkipped(component, `${name}-hosts-failed`, forTerminal(lines.join("\n")));
  await logWarning(`going on without ${absent.join(", ")}, which does not answer`, component);
  for (const host of absent) leaveEngineOut(connectionTo(host).options.provider);
  return absent;
}

/** Asks the hosts that the last update has used. A new host may still be booting. */
async function askUsedHosts(
  { component, args, history }: ProjectContext,
  { sites }: ComposePlan,
): Promise<AskedHost[]> {
  const used = containersByMachine(history);
  const isUsed = (name: string): boolean => {
    const site = sites.find((each) => each.host === name);
    return site ? used.has(site.machine ?? "") : name === history.record?.swarm?.manager;
  };
  const questions = Object.entries(args.hosts ?? {}).map(async ([name, host]) => {
    const session = isUsed(name) ? await sessionOnHost(component, host) : undefined;
    if (!session) return [];
    const failure = (await session.failure())?.response;
    return [{ name, failure, ifLost: ifLostAdvice(name, await valueIfKnown(host.resource?.urn)) }];
  });
  return (await Promise.all(questions)).flat();
}
