import type * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { isStepOf, REMOTE_COMMAND, stepNameOf } from "../../internal/state/resource.ts";
import { scriptRunOf } from "../../internal/state/scriptRun.ts";
import { prefixOfToken } from "../args/settings.ts";

// Needed by: Pulumi states created by dockernet's first 0.1.0 release (commit 81c5658).

/**
 * Returns the token of an etcd cluster that the first release created, read from the Pulumi state.
 * That release stored the token on the first member's host. Returns an empty string for any other
 * cluster.
 */
export async function firstReleaseEtcdToken(
  name: string,
  prefix: pulumi.Input<string>,
): Promise<string> {
  const creation = (await recordedState()).find(
    (each) =>
      each.type === REMOTE_COMMAND &&
      isStepOf("EtcdCluster", each) &&
      stepNameOf(each) === `${name}-creation`,
  );
  const token = creation && scriptRunOf(creation).output?.trim();
  if (token === undefined) return "";
  return prefixOfToken(token) === (await valueIfKnown(prefix)) ? token : "";
}
