import type { ReleaseRole } from "../declare/release.ts";

const MOST_CRASHES = 3;

/**
 * Returns a function that takes a starting container's restart count at each poll. The function
 * returns true once the container has crashed several times since its dependencies were healthy.
 */
export function crashLoopDetector(
  role: Pick<ReleaseRole, "hasHealthyDependencies"> | undefined,
): (restartCount: number) => boolean {
  let isAsked = false;
  let latestCount = 0;
  let excusedCount = Number.POSITIVE_INFINITY;
  const stopExcusing = (areHealthy: boolean): void => {
    if (areHealthy) excusedCount = latestCount;
  };
  return (restartCount) => {
    latestCount = restartCount;
    if (role && restartCount > 0 && !isAsked) {
      isAsked = true;
      // A failed dependency reports its own error, and the usual time limit still applies.
      role.hasHealthyDependencies().then(stopExcusing, () => undefined);
    }
    return restartCount - excusedCount >= MOST_CRASHES;
  };
}
