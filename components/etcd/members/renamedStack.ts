import { renamedStackProblem } from "../../host/data/renamedStack.ts";
import { stepIdOf } from "../../host/script/step.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { possibleUrns, refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { lastRunOfChild } from "../../internal/state/fromSdk.ts";
import { EtcdRosterRecord } from "../../internal/state/records/etcd.ts";
import { prefixOfToken } from "../args/settings.ts";
import type { Cluster } from "../args/validate.ts";
import { RECORD } from "./roster.ts";
import { readRoster } from "./rosterRules.ts";

/** Throws if `tokenPrefix` changes along with the stack's name, which would replace the cluster. */
export async function refuseRenamedPrefix({
  component,
  name,
  tokenPrefix,
}: Cluster): Promise<void> {
  const urns = await possibleUrns(component);
  const roster = EtcdRosterRecord.read(await lastRunOfChild(urns, "-roster"));
  const prefix = await valueIfKnown(tokenPrefix);
  const problem = roster && prefix && renamedPrefixProblem(name, roster, prefix);
  if (problem) throw refusal(problem, component);
}

/** `roster` is the last run of the roster's step, which runs again in a renamed stack. */
export function renamedPrefixProblem(
  name: string,
  { stepId, text }: Pick<EtcdRosterRecord, "stepId" | "text">,
  prefix: string,
): string | undefined {
  if (stepId === stepIdOf(`${name}-roster`, RECORD)) return undefined;
  const formerPrefix = prefixOfToken(readRoster(text).token);
  const change = {
    formerOwner: undefined,
    owner: stackOwner(),
    former: [{ kind: "etcd cluster", value: formerPrefix }],
    planned: [{ kind: "etcd cluster", value: prefix }],
  } as const;
  const cause = { resource: name, argument: "tokenPrefix", formerValue: formerPrefix };
  return renamedStackProblem(change, cause);
}
