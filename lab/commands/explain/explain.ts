import { contextOf } from "../../findings/context.ts";
import type { Outputs } from "../../state/outputs.ts";
import type { Explanation } from "./format.ts";
import { findNode, findObject } from "./objects.ts";
import { explainPath } from "./path.ts";

export async function explain(
  environment: string,
  outputs: Outputs,
  object: string,
  port: number,
): Promise<Explanation> {
  const found = await findObject(contextOf(environment, outputs), object);
  return found.explain(port);
}

export async function explainWay(
  environment: string,
  outputs: Outputs,
  from: string,
  to: string,
): Promise<Explanation> {
  const context = contextOf(environment, outputs);
  return explainPath(context, await findNode(context, from), await findNode(context, to));
}
