import { nameOf, REMOTE_COMMAND, type StoredResource } from "../../../components/internal/index.ts";
import { editState } from "./editState.ts";

/**
 * Sets `retainOnDelete` in the Pulumi state on the remote commands of hosts marked `gone: true`, so
 * that Pulumi drops those resources without an SSH login. The Pulumi program can set that option
 * only on resources that it still declares. That does not cover a destroy, or commands that move to
 * another host, such as those of swarm services.
 */
export async function retainGoneScripts(
  stack: string,
  gone: readonly string[],
  recorded: readonly StoredResource[],
): Promise<void> {
  const wouldLogIn = (resource: StoredResource): boolean =>
    resource.type === REMOTE_COMMAND &&
    !resource.retainOnDelete &&
    gone.some((host) => nameOf(resource).endsWith(`@${host}`));
  if (!recorded.some(wouldLogIn)) return;
  await editState(
    stack,
    `${gone.join(" and ")} could not be marked as gone in the state`,
    (resources) =>
      resources.map((each) => (wouldLogIn(each) ? { ...each, retainOnDelete: true } : each)),
  );
}
