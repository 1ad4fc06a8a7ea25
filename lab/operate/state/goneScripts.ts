import { editState } from "./editState.ts";
import { nameOf, type Resource } from "./stackExport.ts";

/**
 * Lets Pulumi drop the scripts of hosts that are gone without logging in there. The program can do
 * that only for scripts that it still declares: not in a destroy, nor for those that another host
 * takes over, such as the services of a swarm.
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
