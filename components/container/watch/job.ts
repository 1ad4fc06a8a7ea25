import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { refusal } from "../../internal/pulumi/sdk.ts";
import { quote } from "../../internal/util/quote.ts";
import type { ContainerArgs } from "../args/args.ts";
import { secretsOf } from "../args/secrets.ts";
import type { ContainerContext } from "../declare/context.ts";
import { afterCause } from "../declare/release.ts";
import { warnOfOptionalFailure } from "./ready.ts";
import { lastLines } from "./report.ts";

/**
 * Returns the id of a one-off job's container if the container has exited with code 0. Otherwise
 * the returned output fails with the container's last log lines.
 */
export function succeeded(
  { component, inputs, life }: ContainerContext,
  args: ContainerArgs,
  container: docker.Container,
): pulumi.Output<string> {
  const result = pulumi.all([
    container.id,
    container.urn,
    container.exitCode,
    container.containerLogs,
  ]);
  const checkedId = result.apply(async ([id, urn, code = 0, logs = ""]) => {
    if (code === 0) return id;
    const output = lastLines(logs, await secretsOf(inputs, args));
    const problem = `the job ended with exit code ${code}; its last output:\n${output}`;
    if (life.isOptional) {
      await warnOfOptionalFailure(problem, component);
      return id;
    }
    const rerun = life.rerunsFailedJob ? "pulumi up" : `pulumi up --replace ${quote(urn)}`;
    const report = afterCause(await args.release?.networkCause(), problem);
    throw refusal(`${report}\nFix the cause, then run the job again: ${rerun}`, component);
  });
  return pulumi.unsecret(checkedId);
}
