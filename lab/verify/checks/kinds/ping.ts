import { isIPv4 } from "node:net";
import { inNetworkOf } from "../../../../components/reachability/index.ts";
import { hostOfSource, isHost, type Source } from "../../../../stacks/checks/fields.ts";
import { LOCAL } from "../../../../stacks/values/fields.ts";
import { PATIENCE_SEC, pingAnswer, pingCommand } from "../../../hosts/ping.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import type { CommandOutcome, HostSessions } from "../../../hosts/session.ts";
import { addressOf, commandOutcomeFrom } from "../from.ts";
import { checkKind } from "../kind.ts";
import { checkOverlayMtu } from "../mtu.ts";

export default checkKind("ping", {
  how:
    "one echo request is sent (icmp(7)), and the outcome, a reply or silence, " +
    "is compared with the expected outcome",
  mayBe:
    "a missing route in either direction, a link that is down, a firewall rule, " +
    "or a stopped target",
  isSlow: ({ expect }) => expect === "silence",
  async probe({ from, to, size: given, between, expect, images }, sessions) {
    const address = await addressOf(sessions, to);
    const fit =
      between && "container" in to
        ? await checkOverlayMtu(sessions, to, address, between)
        : undefined;
    if (fit?.problem) return { passed: false, actual: fit.problem };
    const size = fit?.size ?? given;
    const command = pingCommand(address, PATIENCE_SEC, size);
    // To ping a host name, run ping inside the container, so that the container's resolver is used.
    const mode = isIPv4(address) ? "network" : "container";
    let outcome = await commandOutcomeFrom(sessions, from, command, mode);
    if (pingAnswer(outcome) === undefined && mode === "network")
      outcome = (await pingFromImage(sessions, from, command, images)) ?? outcome;
    const answer = pingAnswer(outcome);
    if (answer === undefined)
      throw new ProbeError(`no ping was sent: ${outcome.text.split("\n").at(-1)}`);
    return {
      passed: answer === expect,
      actual: `${answer} from ${address}${size ? ` to ${size} bytes` : ""}`,
    };
  },
});

/** Pings for a host that lacks ping. Returns undefined if the image `tiny` cannot help. */
async function pingFromImage(
  sessions: HostSessions,
  from: Source,
  command: readonly string[],
  images: Readonly<Record<string, string>> = {},
): Promise<CommandOutcome | undefined> {
  const on = hostOfSource(from);
  const image = images[on ?? LOCAL];
  if (image === undefined) return undefined;
  const pingIn = (network: string) =>
    sessions(on).outcome(inNetworkOf(network, image, command, ["--cap-add=NET_RAW"]));
  if (isHost(from)) return pingIn("host");
  return "container" in from ? pingIn(`container:${from.container}`) : undefined;
}
