import * as pulumi from "@pulumi/pulumi";
import { reportUnknown } from "../../internal/pulumi/probing.ts";
import { refusal } from "../../internal/pulumi/sdk.ts";
import type { Service } from "./types.ts";

/** Throws in an update, because a host's silence proves no absence of data. A preview warns. */
export async function reportSilence({ component, name }: Service, problem: string): Promise<void> {
  const reason = `swarm service ${name}: ${problem}`;
  if (!pulumi.runtime.isDryRun()) throw refusal(reason, component);
  await reportUnknown(reason, component);
}
