import * as pulumi from "@pulumi/pulumi";
import { connection, perRun } from "./connection.ts";
import { nameIn } from "./urn.ts";
import { valueIfKnown } from "./valueIfKnown.ts";

/** A resource as the state had it when this run began. Its secrets are plain: do not pass them on to a resource. */
export type Recorded<Outputs> = Partial<Outputs> & { readonly urn: string };

interface Resource {
  readonly urn: string;
  readonly type: string;
  readonly outputs: Readonly<Record<string, unknown>>;
}

/** The stack's state as this run began; rejects if it cannot be read. */
export const recordedState = perRun(async (): Promise<readonly Resource[]> => {
  if (!connection()) return [];
  const [organization, stack] = [pulumi.getOrganization(), pulumi.getStack()];
  // Self-managed backends have this one organization, and older ones refuse a qualified name.
  const stackName = organization === "organization" ? stack : `${organization}/${pulumi.getProject()}/${stack}`;
  // A function of Pulumi's built-in provider. The SDK has no wrapper for it, and no other way to the old state.
  const answer = await pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", { stackName });
  const byUrn: Record<string, Omit<Resource, "urn">> = JSON.parse(JSON.stringify(answer.outputs ?? {}), (_, value) =>
    pulumi.runtime.unwrapRpcSecret(value),
  );
  return Object.entries(byUrn).map(([urn, resource]) => ({ ...resource, urn }));
});

const resources = perRun(() =>
  recordedState().catch(async (error: Error): Promise<readonly Resource[]> => {
    await pulumi.log.warn(
      `cannot read the state, so drift is not detected, and a new container starts with empty anonymous volumes: ${error.message}`,
    );
    return [];
  }),
);

/** The resources of a type in the stack's state, which is read once in a run. */
export const recordedOfType = async <Outputs>(type: string): Promise<readonly Recorded<Outputs>[]> =>
  (await resources())
    .filter((resource) => resource.type === type)
    .map(({ urn, outputs }) => ({ ...outputs, urn }) as Recorded<Outputs>);

/**
 * What the state has for a resource. If no other of its type has its name, its parents do not matter: it may have moved, and the URN of
 * its parent may be known only late in the run.
 */
export async function recordedAs<Outputs>(
  type: string,
  name: string,
  parent: pulumi.Resource | undefined,
): Promise<Recorded<Outputs> | undefined> {
  const namesakes = (await recordedOfType<Outputs>(type)).filter(({ urn }) => nameIn(urn) === name);
  if (namesakes.length <= 1) return namesakes[0];
  const own = await valueIfKnown(pulumi.createUrn(name, type, parent));
  return namesakes.find(({ urn }) => urn === own);
}
