import * as z from "zod";
import { runFrom } from "../from.ts";
import { checkKind } from "../kind.ts";

const fields = { container: z.string(), variable: z.string(), expect: z.string() };

export default checkKind("environment", fields, {
  how: "the variable is printed inside the container",
  mayBe: "a container that was created with different --env options",
  async probe({ container, variable, expect }, sessions) {
    const value = await runFrom(sessions, { container }, ["printenv", variable]);
    return { passed: value === expect, actual: value === undefined ? `${variable} unset` : `${variable}=${value}` };
  },
});
