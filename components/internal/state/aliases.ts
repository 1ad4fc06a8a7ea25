import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../pulumi/sdk.ts";
import { type RecordedOutputs, recordedOfType } from "./fromSdk.ts";

type Aliases = pulumi.ResourceOptions["aliases"];

/**
 * The resource that has the option `aliases`. If an alias omits the name, type or parent, this
 * resource's own is used.
 */
interface AliasOwner {
  readonly name: string;
  /**
   * The type for an alias that states no type. Undefined for a component, because a component's
   * alias refers to its child only by stating the child's type.
   */
  readonly type?: string;
  readonly parent: pulumi.Resource | undefined;
}

/** Returns the resource of `type` that the Pulumi state records under one of the given aliases. */
export async function recordedUnderAlias<Outputs>(
  type: string,
  aliases: Aliases,
  owner: AliasOwner,
): Promise<RecordedOutputs<Outputs> | undefined> {
  if (!aliases?.length) return undefined;
  const urns = await Promise.all(aliases.map((alias) => urnOf(alias, owner)));
  const recorded = await recordedOfType<Outputs>(type);
  return recorded.find(({ urn }) => urns.includes(urn));
}

async function urnOf(
  alias: NonNullable<Aliases>[number],
  owner: AliasOwner,
): Promise<string | undefined> {
  const known = await valueIfKnown(alias);
  if (typeof known !== "object") return known;
  const { name, type, parent, project, stack } = { ...owner, ...known };
  if (type === undefined) return undefined;
  return valueIfKnown(pulumi.createUrn(name, type, parent, project, stack));
}
