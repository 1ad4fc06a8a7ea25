import type * as pulumi from "@pulumi/pulumi";
import { recordedOfType } from "../../internal/pulumi/recorded.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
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
  const scripts = await recordedOfType<{ readonly stdout: string }>("command:remote:Command");
  const urnSuffix = `EtcdCluster$dockernet:index:HostScript$command:remote:Command::${name}-creation`;
  const creation = scripts.find(
    ({ urn }) => urn.endsWith(urnSuffix) || urn.includes(`${urnSuffix}@`),
  );
  const token = creation?.stdout?.trim();
  if (token === undefined) return "";
  return prefixOfToken(token) === (await valueIfKnown(prefix)) ? token : "";
}
