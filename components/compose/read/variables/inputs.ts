import * as pulumi from "@pulumi/pulumi";
import type { Variables } from "../../../host/access/lastRun.ts";
import { isUnknown, valueWithUnknowns } from "../../../internal/pulumi/sdk.ts";
import { MARK, markOf, nameInMark } from "./marks.ts";

export type Fill = (text: string) => pulumi.Input<string>;

/** Returns what Compose gets for each variable: the value, or a mark. */
export async function variableTexts(variables: Variables): Promise<Record<string, string>> {
  const entries = Object.entries(variables).map(async ([name, input]) => {
    const output = pulumi.output(input);
    const value = await valueWithUnknowns(output);
    // Compose must see that a value is empty, for `${NAME:-default}` and `${NAME:?error}`.
    if (!value) return [name, value];
    if (await pulumi.isSecret(output)) return [name, markOf("secret", name)];
    return [name, isUnknown(value) ? markOf("unknown", name) : value];
  });
  return Object.fromEntries(await Promise.all(entries));
}

/** Replaces the marks in a text of the Compose file. The result is as secret as the variables. */
export function fillMarks(text: string, variables: Variables = {}): pulumi.Input<string> {
  const parts = text.split(MARK);
  if (parts.length === 1) return text;
  const isName = (index: number): boolean => index % 2 === 1;
  return pulumi.concat(
    ...parts.map((part, index) => (isName(index) ? variables[nameInMark(part)] : part)),
  );
}
