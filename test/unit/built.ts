import { BUILDS } from "../../index.ts";
import { buildLabs } from "../../stacks/environment/buildLabs.ts";
import { parseConfig } from "../../stacks/settings/config.ts";
import { fitToState } from "../../stacks/settings/fitToState.ts";
import { recordResources, settled } from "../support/stacks/registered.ts";
import { recordRequests } from "../support/stacks/requests.ts";
import { withoutStackTraces } from "../support/stackTraces.ts";
import { COMPATIBLE_LABS } from "./together.ts";

/** Settings that enable all the labs that can be built together in one environment. */
export const ALL_LABS = { labs: JSON.stringify(COMPATIBLE_LABS) };
/** The settings of ALL_LABS, with the namespaces lab placed on a practice node. */
export const ALL_LABS_WITH_NODE_NAMESPACES = { ...ALL_LABS, namespaces: '{"host":"docker-node1"}' };

/**
 * Runs the Pulumi program under Pulumi's mocks. Returns the program's outputs, the parsed settings,
 * and the resources and registration requests that the mocks recorded.
 */
export async function buildWithMocks(
  stack: string,
  raw: Readonly<Record<string, string>> = {},
  images = "debian",
) {
  const identity = { project: "dockernet", stack };
  const config = fitToState(parseConfig(identity, raw, images), []);
  const seen = await recordResources(identity);
  const requests = recordRequests();
  const outputs = await withoutStackTraces(async () => {
    const built = buildLabs(BUILDS, config);
    await settled(seen);
    return built;
  });
  return { ...outputs, config, seen, requests };
}
