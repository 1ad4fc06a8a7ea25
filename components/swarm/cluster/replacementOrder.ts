import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { lastRunOf } from "../../host/access/lastRun.ts";
import { admits } from "../../host/guard/claim.ts";
import { isGone, vmOf } from "../../host/machines/host.ts";
import { commandOptions } from "../../internal/pulumi/commandProvider.ts";
import { gatedExceptInPreview } from "../../internal/pulumi/gated.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { GuardRecord } from "../../internal/state/records/host.ts";
import { isPublic } from "../../internal/util/ranges.ts";
import { nameIn } from "../../internal/util/urn.ts";
import type { SwarmNode } from "./settings.ts";

// A VM that is replaced new first runs until the end of the update, and may lead the swarm. The
// guard of a public address admits only the recorded nodes, so the successor could not reach that
// leader. A program cannot read another resource's `deleteBeforeReplace`, but the step
// `SWARM-order-of-NODE` shows the order: Pulumi replaces the step only if the old VM goes first.

/** Throws in a preview that replaces the VM of a guarded manager with a public address new first. */
export async function refuseManagersReplacedNewFirst(
  cluster: pulumi.Resource,
  name: string,
  nodes: readonly SwarmNode[],
): Promise<void> {
  const managers = nodes.filter(({ role, host }) => role === "manager" && !isGone(host));
  await Promise.all(managers.map((manager) => checkOrder(cluster, name, manager)));
}

async function checkOrder(cluster: pulumi.Resource, name: string, node: SwarmNode): Promise<void> {
  const { nodeName, host, address } = node;
  const vm = vmOf(host);
  if (!vm || (typeof address === "string" && !isPublic(address))) return;
  const step = new local.Command(
    `${name}-order-of-${nodeName}`,
    {
      triggers: gatedExceptInPreview(["replaced old first"], vm.id),
      // A preview echoes `stdin` unless it replaces the step, and `environment` if it skips the step.
      stdin: vm.id,
      environment: { VM: vm.id },
    },
    { ...commandOptions(cluster), parent: cluster, protect: false, ignoreChanges: ["stdin"] },
  );
  if (!pulumi.runtime.isDryRun() || (await valueIfKnown(vm.id))) return;
  const state = await recordedState();
  const [vmUrn, stepUrn] = await Promise.all([vm.urn, step.urn].map(valueIfKnown));
  const isRecorded = (urn: string | undefined) => state.some((each) => each.urn === urn);
  if (!isRecorded(vmUrn) || !(await shutsOutSuccessor(cluster, name, node))) return;

  const problem =
    `the manager ${nodeName} has a public address, and the port guard of its VM would not admit a successor. ` +
    `The resource ${nameIn(vmUrn ?? "")} needs the option deleteBeforeReplace: true`;
  if (!isRecorded(stepUrn)) return logWarning(problem, cluster);
  const isStepKept = (await valueIfKnown(step.stdin)) !== undefined;
  const isStepSkipped = (await valueIfKnown(step.environment))?.VM !== undefined;
  if (isStepKept && !isStepSkipped) throw refusal(problem);
}

async function shutsOutSuccessor(
  cluster: pulumi.Resource,
  name: string,
  { nodeName, host, address }: SwarmNode,
): Promise<boolean> {
  const last = await lastRunOf(`${name}-guard-of-${nodeName}`, host, cluster);
  const { addresses = [], admitted = [] } = GuardRecord.read(last) ?? {};
  const [formerAddress] = addresses;
  if (!formerAddress || !isPublic(formerAddress)) return false;
  const nextAddress = await valueIfKnown(address);
  return nextAddress === undefined || !admits(admitted, nextAddress);
}
