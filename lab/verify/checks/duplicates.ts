import { errorTail, unlessGone } from "../../../components/internal/index.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import type { HostSession } from "../../hosts/session.ts";

/** Marks the container that a check creates with another container's name. */
export const DUPLICATE_LABEL = "dockernet.duplicate";

/**
 * Throws if a container has the name that a duplicate needs. Removes an earlier check's duplicate,
 * which stays behind if the engine restarts during that check.
 */
export async function freeNameForDuplicate(
  session: HostSession,
  on: string,
  name: string,
): Promise<void> {
  const holder = (await session.containers()).get(name);
  if (!holder) return;
  if (!(DUPLICATE_LABEL in holder.labels))
    throw new ProbeError(`${on} already has a container ${name}, so a duplicate cannot be tested`);
  const removal = session.run(["docker", "rm", "--force", "--volumes", holder.id]);
  await unlessGone("container", removal).catch((error) => {
    throw new ProbeError(`an earlier check's duplicate stays on ${on}: ${errorTail(error, 1)}`);
  });
}
