import { renamedStackProblem } from "../../container/volume/renamedStack.ts";
import type { LastRun } from "../../host/access/lastRun.ts";
import { stepIdOf } from "../../host/script/step.ts";
import { ownIdentity } from "../../internal/pulumi/ownLabels.ts";
import { recordedChild } from "../../internal/pulumi/recorded.ts";
import { possibleUrns, refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedOutput } from "../../internal/shell/frame.ts";
import { parseAssignments } from "../../internal/shell/scriptText.ts";
import { ownerOf } from "../../internal/util/identity.ts";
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
  const roster = await recordedChild<LastRun>(urns, "command:local:Command", "-roster");
  const prefix = await valueIfKnown(tokenPrefix);
  const problem = roster && prefix && renamedPrefixProblem(name, roster, prefix);
  if (problem) throw refusal(problem, component);
}

/** `roster` is the last run of the roster's step, which runs again in a renamed stack. */
export function renamedPrefixProblem(
  name: string,
  { stdin = "", stdout = "" }: Omit<LastRun, "urn">,
  prefix: string,
): string | undefined {
  const { STEP } = parseAssignments(stdin);
  if (STEP === stepIdOf(`${name}-roster`, RECORD)) return undefined;
  const formerPrefix = prefixOfToken(readRoster(recordedOutput(stdout)).token);
  const change = {
    formerOwner: undefined,
    owner: ownerOf(ownIdentity()),
    former: [{ kind: "etcd cluster", value: formerPrefix }],
    planned: [{ kind: "etcd cluster", value: prefix }],
  } as const;
  const cause = { resource: name, argument: "tokenPrefix", formerValue: formerPrefix };
  return renamedStackProblem(change, cause);
}
