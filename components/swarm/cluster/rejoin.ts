import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host/access/ask.ts";
import { scriptLoginOf } from "../../host/access/hostSessions.ts";
import { lastRunOf, type Variables } from "../../host/access/lastRun.ts";
import { HostScript } from "../../host/HostScript.ts";
import { isGone } from "../../host/machines/host.ts";
import { isLab, labRecoverCommand, recoverCommand } from "../../internal/pulumi/commandLines.ts";
import { waitsForOthers } from "../../internal/pulumi/independent.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { refusal } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { SwarmRejoinRecord } from "../../internal/state/records/swarm.ts";
import { isStepOf, stepNameOf } from "../../internal/state/resource.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { hasPlainAddresses } from "./checkAddresses.ts";
import { declareHandover, type Handover, repeatHandover } from "./handover.ts";
import { addressPairOf, type SwarmNode } from "./settings.ts";
import { type AskedSurvivor, askSurvivors, recordOfNode } from "./survivors.ts";
import { chooseWayBack, type WayBack } from "./wayBack.ts";

/** The managers may be electing a leader, because the first manager's VM has just been deleted. */
const ELECTION_MS = 20_000;
const MANAGER_TOKEN = "docker swarm join-token --quiet manager </dev/null";

interface Rejoin extends Handover {
  /** The variables that rejoin.sh shares with node.sh. */
  readonly variables: Variables;
  readonly clusterOptions: pulumi.ComponentResourceOptions | undefined;
}

/**
 * Declares the step that brings a first manager on a new machine into the swarm of the other
 * managers. Throws if that swarm may live, and cannot be joined. Later runs go on declaring the
 * step, so that they change nothing.
 */
export async function declareRejoin(rejoin: Rejoin): Promise<HostScript | undefined> {
  const { cluster, name, first } = rejoin;
  const lastNumber = await lastStepNumber(name, first);
  const { isOnRecordedMachine } = await recordOfNode(cluster, name, first);
  if (isOnRecordedMachine || isGone(first.host)) {
    const last = await lastRunOf(stepName(name, first, lastNumber), first.host, cluster);
    const recorded = SwarmRejoinRecord.read(last);
    const handover = await repeatHandover(rejoin, lastNumber);
    return recorded && declareStep(rejoin, lastNumber, recorded, handover);
  }

  const manager = await managerToJoin(rejoin);
  if (!manager) return undefined;
  const token = await askHost(manager.host, MANAGER_TOKEN);
  if (typeof token !== "string")
    throw refusal(`the manager ${manager.nodeName} gives no join token: ${token?.message}`);
  const handover = await declareHandover(rejoin, lastNumber + 1, manager.host);
  return declareStep(rejoin, lastNumber + 1, { join: manager.address, token }, handover);
}

/** Each new machine gets a step of its own, because only the creation of a step joins the swarm. */
const stepName = (name: string, { nodeName }: SwarmNode, number: number): string =>
  `${name}-rejoin-of-${nodeName}-${number}`;

async function lastStepNumber(name: string, first: SwarmNode): Promise<number> {
  const numbers = (await recordedState())
    .filter((each) => isStepOf("SwarmCluster", each))
    .map(stepNameOf)
    .flatMap((step) => {
      const number = Number(step.split("-").at(-1));
      return step === stepName(name, first, number) ? number : [];
    });
  return Math.max(0, ...numbers);
}

function declareStep(
  { name, first, variables, stepOptions }: Rejoin,
  number: number,
  { join, token }: { readonly join: pulumi.Input<string>; readonly token: string },
  handover: HostScript | undefined,
): HostScript {
  return new HostScript(
    stepName(name, first, number),
    {
      host: first.host,
      script: new URL("rejoin.sh", import.meta.url),
      variables: {
        ...variables,
        ...SwarmRejoinRecord.write({
          ...addressPairOf(first),
          join,
          token: pulumi.secret(token),
        }),
      },
    },
    pulumi.mergeOptions(stepOptions, { retainOnDelete: true, dependsOn: handover?.command }),
  );
}

async function managerToJoin(rejoin: Rejoin): Promise<AskedSurvivor | undefined> {
  const { cluster, nodes, clusterOptions } = rejoin;
  const isPreview = pulumi.runtime.isDryRun();
  let way = await findWayBack(rejoin);
  if (way.kind === "refuse" && !isPreview) {
    await setTimeout(ELECTION_MS);
    way = await findWayBack(rejoin);
  }
  if (way.kind !== "refuse") return way.kind === "join" ? way.through : undefined;

  const reason = forTerminal(way.reason);
  const mayChangeFirst = !hasPlainAddresses(nodes) || waitsForOthers(clusterOptions);
  if (!isPreview || !mayChangeFirst) throw refusal(reason);
  await logWarning(reason, cluster);
  return undefined;
}

async function findWayBack({
  cluster,
  name,
  nodes,
  first,
}: Rejoin): Promise<WayBack<AskedSurvivor>> {
  const records = await Promise.all(nodes.map((node) => recordOfNode(cluster, name, node)));
  const recordedManagers = records.filter(({ address, wasManager }) => address && wasManager);
  const survivors = await askSurvivors(records, first);
  return chooseWayBack(await withoutAwaitedWorkers(survivors), {
    firstName: first.nodeName,
    managerNames: recordedManagers.map(({ node }) => node.nodeName),
    recover: howToForget,
  });
}

/** A preview cannot ask a worker whose login the update has yet to compute. The update asks it. */
async function withoutAwaitedWorkers(
  survivors: readonly AskedSurvivor[],
): Promise<AskedSurvivor[]> {
  const kept: AskedSurvivor[] = [];
  for (const survivor of survivors) {
    const { host, wasManager } = survivor;
    const isAwaited = host.kind === "ssh" && (await scriptLoginOf(host)) === undefined;
    if (wasManager || !isAwaited) kept.push(survivor);
  }
  return kept;
}

/** `lab recover` recreates practice nodes, but waits for the user's own hosts until they are `gone`. */
function howToForget(hosts: readonly string[]): string {
  if (isLab())
    return `set gone: true for each lost machine in hosts, and run: ${labRecoverCommand()}`;
  return `run: ${recoverCommand(...hosts.flatMap((host) => ["--lost", host]))}`;
}
