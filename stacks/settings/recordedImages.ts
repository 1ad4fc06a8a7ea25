import type { StoredResource } from "../../components/internal/index.ts";
import type { Config } from "./resolved.ts";

/**
 * True if the user has hosts but has not set `hostImages`. The Pulumi state then decides whether
 * images are copied to the hosts.
 */
export const isImageSourceFromState = ({ hosts, hostImages }: Config): boolean =>
  hosts.length > 0 && Object.keys(hostImages).length === 0;

/**
 * Sets `copiesImages` from the Pulumi state if `hostImages` is not set. Hosts that received copied
 * images in the previous update keep receiving copies, because these hosts may be unable to reach a
 * registry.
 */
export function withRecordedImages<C extends Config>(
  config: C,
  state: readonly StoredResource[],
): C {
  if (!isImageSourceFromState(config)) return config;
  const has = (component: string) =>
    state.some(({ type }) => type === `dockernet:index:${component}`);
  return {
    ...config,
    copiesImages: has("ImageCopy") && !has("PracticeNode") && !has("PracticeVm"),
  };
}
