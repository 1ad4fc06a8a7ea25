import * as pulumi from "@pulumi/pulumi";
import { HostScript } from "../../host/HostScript.ts";
import { gated } from "../../internal/pulumi/gated.ts";
import { possibleUrns, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { lastRunOfChild } from "../../internal/state/fromSdk.ts";
import { prefixOfToken } from "../args/settings.ts";
import type { Cluster } from "../args/validate.ts";
import { firstReleaseEtcdToken } from "../compat/firstReleaseToken.ts";
import { refuseRenamedPrefix } from "./renamedStack.ts";

/**
 * Generates the cluster token once and keeps it in the Pulumi state, so that the token survives
 * the loss of any member.
 */
export function createToken(cluster: Cluster): pulumi.Output<string> {
  const { name, options } = cluster;
  const accepted = refuseRenamedPrefix(cluster);
  const tokenPrefix = gated(cluster.tokenPrefix, accepted);
  const formerToken = firstReleaseEtcdToken(name, tokenPrefix);
  const { stdout } = new HostScript(
    `${name}-creation`,
    {
      script: new URL("../scripts/creation.sh", import.meta.url),
      variables: { PREFIX: tokenPrefix, FORMER: formerToken },
      identity: ["PREFIX"],
      livesOn: [],
      once: true,
      previousOutput: true,
      expected: "[A-Za-z0-9_-]+-[0-9a-f]{12}",
    },
    options,
  );
  if (!pulumi.runtime.isDryRun()) return stdout;
  return pulumi.output(formerToken).apply((token) => (token ? pulumi.output(token) : stdout));
}

async function recordedToken({ component }: Cluster): Promise<string | undefined> {
  const step = await lastRunOfChild(await possibleUrns(component), "-creation");
  return step?.output?.trim();
}

/**
 * Returns the token in the Pulumi state, without waiting for the token's step. Returns undefined
 * for a new cluster, which a changed `tokenPrefix` also makes.
 */
export async function keptToken(cluster: Cluster): Promise<string | undefined> {
  const { name, tokenPrefix } = cluster;
  const token = await recordedToken(cluster);
  if (!token) return (await firstReleaseEtcdToken(name, tokenPrefix)) || undefined;
  const prefix = await valueIfKnown(tokenPrefix);
  return prefix === undefined || prefix === prefixOfToken(token) ? token : undefined;
}
