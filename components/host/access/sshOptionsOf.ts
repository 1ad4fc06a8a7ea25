import * as pulumi from "@pulumi/pulumi";
import { refusal } from "../../internal/pulumi/sdk.ts";
import { loginProblem, sshOptions, withoutPrivateKey } from "../../internal/shell/sshOptions.ts";
import { amountProblem } from "../../internal/util/numbers.ts";
import type { SshHost } from "../machines/host.ts";

/** Returns the ssh options for a host (see {@link sshOptions}), which contain no private keys. */
export function sshOptionsOf({
  connection,
  keyFile,
  jump,
  slowness,
}: SshHost): pulumi.Output<string[]> {
  const { host: address, user, port, hostKey } = connection;
  const target = {
    address,
    user,
    port,
    hostKey,
    keyFile,
    jump: jump && withoutPrivateKey(jump),
    slowness,
  };
  return pulumi.output(target).apply((known) => {
    const problem =
      amountProblem("slowness", known.slowness) ??
      loginProblem(known) ??
      (known.jump && loginProblem(known.jump));
    if (problem) throw refusal(problem);
    return sshOptions(known);
  });
}
