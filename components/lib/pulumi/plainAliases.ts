import * as pulumi from "@pulumi/pulumi";
import { typeIn } from "../util/urn.ts";
import { type RecordedResource, recordedOfType } from "./recorded.ts";
import { valueIfKnown } from "./sdk.ts";

// A component takes over a plain resource of the Docker provider through an alias that has the
// plain resource's type. That alias is meant for the component's child. On the component itself,
// Pulumi would take it for a replacement and delete the plain resource.

type Aliases = pulumi.ResourceOptions["aliases"];

/** A component's options without the aliases that name a resource of `childType`. */
export function withoutPlainAliases(
  opts: pulumi.ComponentResourceOptions,
  childType: string,
): pulumi.ComponentResourceOptions {
  if (!opts.aliases) return opts;
  const aliases = opts.aliases.map((alias) =>
    pulumi.output(alias).apply((known): string | pulumi.Alias => {
      const type = typeof known === "string" ? typeIn(known) : known.type;
      // An alias may be an output, so it cannot be left out of the list. An empty alias names the
      // component itself.
      return type === childType ? {} : known;
    }),
  );
  return { ...opts, aliases };
}

/** The resource that has the aliases. An alias takes from here what it does not say. */
interface AliasOwner {
  readonly name: string;
  /** Undefined for a component, whose aliases must name the child's type. */
  readonly type?: string;
  readonly parent: pulumi.Resource | undefined;
}

/** The resource of `type` that the state has under one of these aliases. */
export async function recordedUnderAlias<Outputs>(
  type: string,
  aliases: Aliases,
  owner: AliasOwner,
): Promise<RecordedResource<Outputs> | undefined> {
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
