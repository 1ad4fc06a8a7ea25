import { privateRange } from "../../../hosts/addresses.ts";
import { requireRunningContainer } from "../../../hosts/required.ts";
import { checkKind } from "../kind.ts";

export default checkKind("private", {
  how: "the container's address is compared with the private ranges (RFC 1918)",
  mayBe: "a network with a public subnet",
  async probe({ container, on }, sessions) {
    const { addresses } = await requireRunningContainer(sessions(on), container);
    const address = Object.values(addresses).find((each) => each !== "");
    if (address === undefined) return { passed: false, actual: "no address" };
    const range = privateRange(address);
    return {
      passed: range !== undefined,
      actual: `${address}, ${range ? `private, in ${range}` : "public"}`,
    };
  },
});
