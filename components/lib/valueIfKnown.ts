import * as pulumi from "@pulumi/pulumi";

/**
 * The value of an input; undefined if a preview does not know it. Unlike `apply` it also answers then, and the result carries neither
 * dependencies nor secrecy: do not pass it on to a resource.
 */
export async function valueIfKnown<T>(input: T): Promise<pulumi.Unwrap<T> | undefined> {
  // Not in the SDK's types.
  const output = pulumi.output(input) as unknown as {
    promise(): Promise<pulumi.Unwrap<T>>;
    readonly isKnown: Promise<boolean>;
  };
  const [value, known] = await Promise.all([output.promise(), output.isKnown]);
  return known ? value : undefined;
}
