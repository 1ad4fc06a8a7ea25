import { buildLabs } from "../../stacks/environment/buildLabs.ts";
import { withApplication } from "../../stacks/settings/application.ts";
import { parseConfig } from "../../stacks/settings/config.ts";
import { recordRequests, recordResources, settled } from "./mocks.ts";
import { TOGETHER } from "./together.ts";

/** Settings of all labs that fit in one environment. */
export const ALL_LABS = { labs: JSON.stringify(TOGETHER) };
/** The same, with the namespaces on a practice node. */
export const EVERYTHING = { ...ALL_LABS, namespaces: '{"host":"docker-node1"}' };

/**
 * Runs the program under Pulumi's mocks; returns its outputs, its settings, and what it has
 * registered.
 */
export async function built(
  stack: string,
  raw: Readonly<Record<string, string>> = {},
  images = "debian",
) {
  const identity = { project: "dockernet", stack };
  const config = withApplication(parseConfig(identity, raw, images), []);
  const seen = await recordResources(identity);
  const requests = recordRequests();
  const outputs = buildLabs(config);
  await settled(seen);
  return { ...outputs, config, seen, requests };
}
