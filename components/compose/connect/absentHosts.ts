import * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../../host-script/host.ts";
import { isLab, upCommand } from "../../lib/pulumi/commandLines.ts";
import { type Engine, engineOf, leaveEngineOut } from "../../lib/pulumi/engine.ts";
import { failUnlessSkipped } from "../../lib/pulumi/failingStep.ts";
import { valueIfKnown } from "../../lib/pulumi/sdk.ts";
import { forTerminal } from "../../lib/util/controlCharacters.ts";
import { isAway, knockWith } from "../../machines/knock.ts";
import { ifLostAdvice } from "../../machines/refusals.ts";
import { ComposeError } from "../read/command.ts";
import { engineOnHost } from "./ask.ts";
import { containersByMachine } from "./formerMachines.ts";
import { mayHostsBeStartedLater } from "./preview.ts";
import type { ConnectedPlan, ProjectContext } from "./types.ts";

// A program cannot read `--target`. So a step fails the update for a host that does not answer, and
// if Pulumi skips that step, the user has chosen to go on without that host.

/** Returns the hosts that do not answer, and that this update leaves out. */
export async function leaveOutAbsentHosts(
  context: ProjectContext,
  connected: ConnectedPlan,
): Promise<string[]> {
  if (isLab() || mayHostsBeStartedLater(context)) return [];
  const { component, name, args, history } = context;
  const { plan, connectionTo } = connected;
  const absences = await absencesOf(context, connected);
  if (absences.length === 0) return [];
  const absent = absences.map(({ host }) => host);
  const present = plan.sites.map(({ host = "" }) => host).filter((host) => !absent.includes(host));

  const lines: string[] = [];
  for (const { host, reason } of absences) {
    const vmUrn = await valueIfKnown(args.hosts?.[host]?.resource?.urn);
    lines.push(`${host} does not answer: ${reason}`);
    lines.push(`Start ${host}, or correct its settings. ${ifLostAdvice(host, vmUrn)}`);
  }
  const manager = history.record?.swarm?.manager;
  const lacksManager = manager !== undefined && absent.includes(manager);
  if (lacksManager) lines.push("No host can be updated without the manager of the overlays");
  if (lacksManager || present.length === 0) throw new ComposeError(forTerminal(lines.join("\n")));

  const targets = targetsOn(name, present, args.copyImages).flatMap((each) => ["--target", each]);
  lines.push(`To update only ${present.join(", ")}, run: ${upCommand(...targets)}`);
  await failUnlessSkipped(component, `${name}-hosts-failed`, forTerminal(lines.join("\n")));
  await pulumi.log.warn(`going on without ${absent.join(", ")}, which does not answer`, component);
  for (const host of absent) leaveEngineOut(connectionTo(host).options.provider);
  return absent;
}

/** Asks the hosts that the last update has used. A new host may still be booting. */
async function absencesOf(
  { component, args, history }: ProjectContext,
  { plan, connectionTo }: ConnectedPlan,
): Promise<{ readonly host: string; readonly reason: string }[]> {
  const used = containersByMachine(history);
  const engineIfUsed = async (name: string, host: SshHost): Promise<Engine | undefined> => {
    const site = plan.sites.find((each) => each.host === name);
    if (site && used.has(site.machine ?? ""))
      return engineOf(component, connectionTo(name).options.provider);
    const isOnlyManager = !site && !host.gone && name === history.record?.swarm?.manager;
    return isOnlyManager ? engineOnHost(component, host) : undefined;
  };
  const questions = Object.entries(args.hosts ?? {}).map(async ([name, host]) => {
    const engine = await engineIfUsed(name, host);
    const address = engine && (await valueIfKnown(host.connection.host));
    if (!engine || address === undefined) return [];
    const response = await knockWith({ ...engine.shell, environment: engine.environment }, address);
    return isAway(response) ? [{ host: name, reason: response.reason }] : [];
  });
  return (await Promise.all(questions)).flat();
}

/** Returns URN patterns for the project's record, and for its resources on some hosts. */
function targetsOn(project: string, hosts: readonly string[], copiesImages = false): string[] {
  const names = hosts.flatMap((host) => [`**-${host}`, `**-${host}-*`, `**@${host}`]);
  const patterns = ["record", ...names].map((name) => `**::${project}-${name}`);
  return copiesImages ? [...patterns, `**ServiceImage**::${project}-**`] : patterns;
}
