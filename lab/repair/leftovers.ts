import { LabError } from "../cli/errors.ts";
import { removeLeftovers } from "../orphans/remove.ts";
import { findLeftovers, type Leftover } from "../orphans/survey.ts";

/** Whether an orphan conflicts with a new object of the same name. A volume does not: it is reused, with its data. */
const isInTheWay = ({ kind }: Leftover): boolean => kind === "container" || kind === "network";

/**
 * Refuses an engine that has containers or networks of the environment that its state does not know, such as those that a move
 * to another engine left there.
 */
export async function refuseUnknown(environment: string): Promise<void> {
  const found = (await findLeftovers(environment)).filter((each) => each.host === undefined && isInTheWay(each));
  if (found.length === 0) return;
  throw new LabError(
    `${found.length} containers and networks of ${environment} on this engine are not in its state: ` +
      `npx lab sweep ${environment} lists them, and removes them with --yes`,
  );
}

/** Removes an environment's orphans, by default containers and networks. Throws a LabError if some cannot be removed. */
export async function removeUnknown(environment: string, picks = isInTheWay): Promise<void> {
  const leftovers = await findLeftovers(environment);
  const removals = await removeLeftovers(leftovers.filter(picks), ({ leftover: { kind, name, host }, outcome }) =>
    console.log(`${outcome}: ${kind} ${name}${host ? ` on ${host}` : ""}, which the state does not know`),
  );
  const failed = removals
    .filter(({ outcome }) => outcome === "stays" || outcome === "failed")
    .map(({ leftover: { kind, name }, reason }) => `${kind} ${name}: ${reason}`);
  if (failed.length > 0) throw new LabError(`orphans could not be removed: ${failed.join("; ")}`);
}
