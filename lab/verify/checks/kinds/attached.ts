import { requireRunningContainer } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("attached", {
  how:
    "the engine is asked for the container's networks: " +
    "the container must be on the expected network and no other",
  mayBe:
    "a manual docker network connect or disconnect, " +
    "or a different container with the same name",
  async probe({ container, on, network, expect }, sessions) {
    const { addresses } = await requireRunningContainer(sessions(on), container);
    const found = Object.entries(addresses).map(
      ([name, address]) => `${name} ${address || "without an address"}`,
    );
    const passed =
      Object.keys(addresses).join() === network &&
      (addresses[network] !== "") === (expect === "address");
    return { passed, actual: found.join(", ") || "on no network" };
  },
});
