import type * as pulumi from "@pulumi/pulumi";
import { admits, admittedLines } from "../../host/guard/claim.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { GuardRecord } from "../../internal/state/records/host.ts";
import { SwarmNodeRecord, swarmLeaversIn } from "../../internal/state/records/swarm.ts";
import { type StoredResource, stepNameOf } from "../../internal/state/resource.ts";
import type { SwarmPlace } from "./settings.ts";

// A departing manager may lead the swarm until the end of the update, but the program no longer
// declares that host's guard.

interface KnownNode {
  readonly nodeName: string;
  readonly address: string;
  readonly role?: string | undefined;
}

/** `members` are the addresses that the guards admit; undefined without guards. */
export async function refuseGuardedHandover(
  swarm: string,
  nodes: readonly SwarmPlace[],
  members: pulumi.Input<pulumi.Input<string>[]> | undefined,
): Promise<void> {
  const state = await recordedState();
  const names = nodes.map(({ nodeName }) => nodeName);
  if (swarmLeaversIn(state, swarm, names).length === 0) return;
  const places = nodes.map(({ nodeName, address, role }) => ({ nodeName, address, role }));
  const known = await valueIfKnown({ places, members });
  const problem = known && handoverProblem(state, swarm, known.places, known.members);
  if (problem) throw refusal(problem);
}

/** Returns an error message if a new manager and a departing manager could not reach each other. */
export function handoverProblem(
  state: readonly StoredResource[],
  swarm: string,
  nodes: readonly KnownNode[],
  members: readonly string[] | undefined,
): string | undefined {
  const stepsNamed = (step: string) =>
    state.filter((each) => stepNameOf(each) === `${swarm}-${step}`);
  const addressOf = (nodeName: string) => SwarmNodeRecord.readAll(stepsNamed(nodeName))[0]?.address;
  const names = nodes.map(({ nodeName }) => nodeName);
  const leavers = swarmLeaversIn(state, swarm, names).filter(({ role }) => role === "manager");
  const newcomers = nodes.filter(
    ({ nodeName, role }) => role === "manager" && !addressOf(nodeName),
  );

  for (const leaver of leavers) {
    const leaverAddress = addressOf(leaver.nodeName);
    if (!leaverAddress) continue;
    const [guard] = GuardRecord.readAll(stepsNamed(`guard-of-${leaver.nodeName}`));
    const shutOut = newcomers.find(
      ({ address }) =>
        (guard !== undefined && !admits(guard.admitted, address)) ||
        (members !== undefined && !admits(admittedLines([address], members), leaverAddress)),
    );
    if (shutOut)
      return [
        `the port guards of the departing manager ${leaver.nodeName} and the new manager ${shutOut.nodeName} do not admit each other. Take two steps:`,
        `  1. Add ${shutOut.nodeName} to nodes, keep ${leaver.nodeName}, and run pulumi up`,
        `  2. Remove ${leaver.nodeName}, and run pulumi up again`,
      ].join("\n");
  }
  return undefined;
}
