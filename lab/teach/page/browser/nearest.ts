import type { Box } from "./viewport.ts";

/** An arrow key's direction as a unit vector: [1, 0] points right and [0, 1] points down. */
export type Direction = readonly [right: -1 | 0 | 1, down: -1 | 0 | 1];

/**
 * Returns the item that is nearest to `from` in the given direction, for navigation with the arrow
 * keys. Sideways distance counts double, to prefer items that are straight ahead.
 */
export function nearest<T>(
  from: T,
  all: readonly T[],
  [right, down]: Direction,
  boxOf: (each: T) => Box,
): T | undefined {
  const start = centre(boxOf(from));
  const distances: { each: T; distance: number }[] = [];
  for (const each of all) {
    const { x, y } = centre(boxOf(each));
    const dx = x - start.x;
    const dy = y - start.y;
    const ahead = dx * right + dy * down;
    const aside = Math.abs(dx * down) + Math.abs(dy * right);
    if (each === from || ahead <= 0) continue;
    distances.push({ each, distance: ahead + 2 * aside });
  }
  return distances.sort((a, b) => a.distance - b.distance)[0]?.each;
}

const centre = ({ x, y, width, height }: Box) => ({ x: x + width / 2, y: y + height / 2 });
