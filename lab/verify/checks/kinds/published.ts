import { requireRunningContainer } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("published", {
  how: "the engine is asked for the container's published ports",
  mayBe: "a container that was created with different --publish options",
  async probe({ container, on, expect }, sessions) {
    const found = (await requireRunningContainer(sessions(on), container)).published;
    const passed = JSON.stringify(found) === JSON.stringify([...expect].sort());
    return { passed, actual: found.join(", ") || "nothing published" };
  },
});
