import { buildLabs } from "./stacks/environment/buildLabs.ts";
import { collectResources, publishOutputs } from "./stacks/environment/outputs.ts";
import { showDirections } from "./stacks/environment/showDirections.ts";
import { withState } from "./stacks/environment/withState.ts";
import { hostRecordOf } from "./stacks/settings/hostRecord.ts";
import { hidesOutputs, readConfig } from "./stacks/settings/readConfig.ts";

/** The Pulumi program: reads the settings, builds their labs, and returns the stack's outputs. */
export default async () => {
  const config = await withState(readConfig());
  const resources = collectResources();
  const outputs = buildLabs(config);
  const published = await publishOutputs(outputs, hostRecordOf(config), resources);
  if (hidesOutputs()) showDirections(outputs);
  return published;
};
