import { runFrom } from "../from.ts";
import { checkKind } from "../kind.ts";

export default checkKind("environment", {
  how: "the variable is printed inside the container",
  mayBe: "a container that was created with different --env options",
  async probe({ container, on, variable, expect }, sessions) {
    const value = await runFrom(sessions, { container, on }, ["printenv", variable]);
    return {
      passed: value === expect,
      actual: value === undefined ? `${variable} unset` : `${variable}=${value}`,
    };
  },
});
