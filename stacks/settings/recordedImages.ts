import type { ExistingResource } from "./lastOutputs.ts";
import type { Config } from "./resolved.ts";

/** Whether only the state can tell how the hosts get their images. */
export const mayStillCopy = ({ hosts, hostImages }: Config): boolean =>
  hosts.length > 0 && Object.keys(hostImages).length === 0;

/**
 * Hosts that have copied images go on copying until the settings say otherwise, because they may
 * reach no registry.
 */
export function withRecordedImages<C extends Config>(
  config: C,
  state: readonly ExistingResource[],
): C {
  if (!mayStillCopy(config)) return config;
  const has = (component: string) =>
    state.some(({ type }) => type === `dockernet:index:${component}`);
  return {
    ...config,
    copiesImages: has("ImageCopy") && !has("PracticeNode") && !has("PracticeVm"),
  };
}
