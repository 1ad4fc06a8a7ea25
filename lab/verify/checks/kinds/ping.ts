import { isIPv4 } from "node:net";
import { PATIENCE_SEC, pingAnswer, pingCommand } from "../../../hosts/ping.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { addressOf, sayFrom } from "../from.ts";
import { checkKind } from "../kind.ts";
import { overlayFit } from "../mtu.ts";

export default checkKind("ping", {
  how: "one echo request is sent (icmp(7)), and whether a reply comes is compared with what the lesson says",
  mayBe: "no route there or back, a link that is down, a firewall rule, or a stopped target",
  isSlow: ({ expect }) => expect === "silence",
  async probe({ from, to, size: given, between, expect }, sessions) {
    const address = await addressOf(sessions, to);
    const fit =
      between && "container" in to ? await overlayFit(sessions, to, address, between) : undefined;
    if (fit?.problem) return { passed: false, actual: fit.problem };
    const size = fit?.size ?? given;
    const command = pingCommand(address, PATIENCE_SEC, size);
    // A name must be resolved by the container itself.
    const said = await sayFrom(sessions, from, command, isIPv4(address) ? "network" : "container");
    const answer = pingAnswer(said);
    if (answer === undefined)
      throw new ProbeError(`no ping was sent: ${said.text.split("\n").at(-1)}`);
    return {
      passed: answer === expect,
      actual: `${answer} from ${address}${size ? ` to ${size} bytes` : ""}`,
    };
  },
});
