import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../pulumi/sdk.ts";
import { typeIn } from "../util/urn.ts";
import { type RecordedOutputs, recordedOfType } from "./fromSdk.ts";

// A component can adopt a "plain" resource, such as a docker.Network that the program used to
// declare directly, through an alias that has the plain resource's type. The alias must be applied
// to the component's child. If the alias stayed on the component itself, Pulumi would see a
// replacement and delete the plain resource.

type Aliases = pulumi.ResourceOptions["aliases"];

/** Returns a component's options without the aliases that name a resource of `childType`. */
export function withoutPlainAliases(
  opts: pulumi.ComponentResourceOptions,
  childType: string,
): pulumi.ComponentResourceOptions {
  if (!opts.aliases) return opts;
  const aliases = opts.aliases.map((alias) =>
    pulumi.output(alias).apply((known): string | pulumi.Alias => {
      const type = typeof known === "string" ? typeIn(known) : known.type;
      // An alias for the child must not stay on the component, but it may be an output, so it
      // cannot be filtered out of the list. Replace it with an empty alias, which names the
      // component itself and so has no effect.
      return type === childType ? {} : known;
    }),
  );
  return { ...opts, aliases };
}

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
