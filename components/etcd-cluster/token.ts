import * as pulumi from "@pulumi/pulumi";
import { firstReleaseEtcdToken } from "../compat/firstRelease.ts";
import { HostScript } from "../host-script/HostScript.ts";
import type { Cluster } from "./validate.ts";

/**
 * Generates the cluster token once and keeps it in the Pulumi state, so that the token survives
 * the loss of any member.
 */
export function createToken({ name, tokenPrefix, options }: Cluster): pulumi.Output<string> {
  const formerToken = firstReleaseEtcdToken(name, tokenPrefix);
  const { stdout } = new HostScript(
    `${name}-creation`,
    {
      script: new URL("creation.sh", import.meta.url),
      variables: { PREFIX: tokenPrefix, FORMER: formerToken },
      identity: ["PREFIX"],
      once: true,
      previousOutput: true,
      expected: "[A-Za-z0-9_-]+-[0-9a-f]{12}",
    },
    options,
  );
  if (!pulumi.runtime.isDryRun()) return stdout;
  return pulumi.output(formerToken).apply((token) => (token ? pulumi.output(token) : stdout));
}
