import type * as pulumi from "@pulumi/pulumi";
import { checked } from "../../internal/pulumi/checked.ts";
import { amountProblem } from "../../internal/util/numbers.ts";
import type { HostScriptArgs } from "./args.ts";

/** Fails the run if a number from which a script's time limits follow is invalid. */
export function checkTimeLimits(
  { host, timeoutSec }: HostScriptArgs,
  parent: pulumi.Resource | undefined,
): void {
  // The program `timeout` accepts Infinity.
  if (timeoutSec !== Infinity)
    checked(parent, timeoutSec, (seconds) => amountProblem("timeoutSec", seconds));
  if (host?.kind !== "ssh") return;
  checked(parent, host.bootSec, (seconds) => amountProblem("bootSec", seconds));
  checked(parent, host.slowness, (factor) => amountProblem("slowness", factor));
}
