import { editState } from "./editState.ts";
import { nameOf, type Resource } from "./stackExport.ts";

/**
 * Sets `retainOnDelete` in the Pulumi state on the scripts of hosts marked `gone: true`, so that
 * Pulumi drops the scripts without an SSH login. The program can set that option only on scripts
 * that it still declares, which excludes a destroy, and scripts that move to another host, such as
 * swarm services.
 */
export async function retainGoneScripts(
  stack: string,
  gone: readonly string[],
  recorded: readonly Resource[],
): Promise<void> {
  const wouldLogIn = (resource: Resource): boolean =>
    resource.type === "command:remote:Command" &&
    !resource.retainOnDelete &&
    gone.some((host) => nameOf(resource).endsWith(`@${host}`));
  if (!recorded.some(wouldLogIn)) return;
  await editState<Resource>(
    stack,
    `${gone.join(" and ")} could not be marked as gone in the state`,
    (resources) =>
      resources.map((each) => (wouldLogIn(each) ? { ...each, retainOnDelete: true } : each)),
  );
}
