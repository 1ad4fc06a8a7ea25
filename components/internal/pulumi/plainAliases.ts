import * as pulumi from "@pulumi/pulumi";
import { typeIn } from "../util/urn.ts";

// A component can adopt a "plain" resource, such as a docker.Network that the program used to
// declare directly, through an alias that has the plain resource's type. The alias must be applied
// to the component's child. If the alias stayed on the component itself, Pulumi would see a
// replacement and delete the plain resource.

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
