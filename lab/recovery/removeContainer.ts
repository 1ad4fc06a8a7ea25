import { unlessGone } from "../../components/internal/index.ts";

/** A database may have a long grace period for its stop. */
export const STOP_MS = 600_000;

type RunCommand = (command: readonly string[], timeoutMs: number) => Promise<string>;

/**
 * Lets a container shut down within its own grace period, and then removes the container. Returns
 * false if the container was gone already.
 */
export async function removeContainer(
  run: RunCommand,
  id: string,
  { withAnonymousVolumes = false } = {},
): Promise<boolean> {
  const stopped = await unlessGone("container", run(["docker", "stop", id], STOP_MS));
  if (stopped === undefined) return false;
  // A swarm's reattach unit or a person may have started the container again.
  const volumes = withAnonymousVolumes ? ["--volumes"] : [];
  await unlessGone("container", run(["docker", "rm", "--force", ...volumes, id], STOP_MS));
  return true;
}
